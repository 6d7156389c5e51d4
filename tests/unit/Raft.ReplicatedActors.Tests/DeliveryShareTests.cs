using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Runtime;
using Xunit;

namespace Raft.ReplicatedActors.Tests;

/// <summary>Many messages to one actor. They are sent without a synchronization context, so each step runs at once.</summary>
public sealed class DeliveryShareTests
{
    private readonly Queue<TaskCompletionSource> _pauses = new();
    private readonly List<(TaskCompletionSource<Outcome> Answer, CancellationToken Stop)> _sent = [];
    private readonly DeliveryShares _shares;

    public DeliveryShareTests() => _shares = new DeliveryShares(share: 2, _ =>
    {
        _pauses.Enqueue(new TaskCompletionSource());
        return _pauses.Last().Task;
    });

    [Fact]
    public Task A_stuck_actor_keeps_only_its_share_of_the_places_until_it_answers() => Task.Run(async () =>
    {
        Task[] first = [SendAsync("ann"), SendAsync("ann"), SendAsync("ann"), SendAsync("bob")];

        _pauses.Dequeue().SetResult();

        Assert.Equal([false, false, true, false], _sent.Select(one => one.Stop.IsCancellationRequested));
        await Assert.ThrowsAsync<TimeoutException>(() => first[2]);
        Assert.IsType<TimeoutException>(SendAsync("ann").Exception?.InnerException);
        _sent[0].Answer.SetResult(new Outcome());
        await first[0];
        Assert.DoesNotContain(new[] { SendAsync("ann"), SendAsync("ann") }, next => next.IsCompleted);
    });

    [Fact]
    public Task An_actor_that_keeps_answering_may_have_all_places() => Task.Run(async () =>
    {
        Task[] all = [.. Enumerable.Range(0, 5).Select(_ => SendAsync("ann"))];
        _sent[0].Answer.SetResult(new Outcome());
        await all[0];

        _pauses.Dequeue().SetResult();

        Assert.DoesNotContain(_sent, one => one.Stop.IsCancellationRequested);
        Assert.Single(_pauses);
    });

    private Task<Outcome> SendAsync(string actor) => _shares.SendAsync(
        group: 0,
        actor,
        stop =>
        {
            _sent.Add((new TaskCompletionSource<Outcome>(), stop));
            return _sent[^1].Answer.Task;
        },
        CancellationToken.None);
}
