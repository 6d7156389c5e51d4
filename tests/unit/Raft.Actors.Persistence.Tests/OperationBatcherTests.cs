using Akka.Dispatch;
using Google.Protobuf;
using Raft.Actors.Persistence.Clients;
using Raft.Actors.Persistence.Protocol;
using Xunit;

namespace Raft.Actors.Persistence.Tests;

public sealed class OperationBatcherTests
{
    private readonly List<(Command Command, TaskCompletionSource<Results> Answer)> _sent = [];
    private readonly Queue<IRunnable> _due = new();
    private readonly OperationBatcher _batcher;

    public OperationBatcherTests() => _batcher = new OperationBatcher(
        command =>
        {
            _sent.Add((command, new TaskCompletionSource<Results>()));
            return _sent[^1].Answer.Task;
        },
        _due.Enqueue);

    private IEnumerable<int> Sizes => _sent.Select(sent => sent.Command.Operations.Count);

    [Fact]
    public void A_few_operations_do_not_wait_for_each_other()
    {
        _ = Send(1);
        _ = Send(2);

        Assert.Equal([1, 2], Sizes);
    }

    [Fact]
    public async Task Operations_gather_behind_a_busy_command_and_get_their_own_results()
    {
        var first = Send(5);
        _ = Send(1);
        _ = Send(2);
        Assert.Equal([5], Sizes);

        var results = new Results { Operations = { Enumerable.Range(0, 5).Select(i => new Result { Value = i }) } };
        await Task.Run(() => _sent[0].Answer.SetResult(results));
        RunDue();

        Assert.Equal(results.Operations, await Task.WhenAll(first));
        Assert.Equal([5, 3], Sizes);
    }

    [Fact]
    public void Full_commands_do_not_wait_until_four_are_in_flight()
    {
        _ = Send(30, bytes: Limits.Part / 5);

        Assert.Equal([5, 5, 5, 5], Sizes);
    }

    [Fact]
    public async Task A_failure_also_ends_what_has_waited_as_long_but_not_what_came_later()
    {
        var early = Send(25, bytes: Limits.Part / 5);
        var late = Send(1);

        await Task.Run(() => _sent[0].Answer.SetException(new TimeoutException()));

        Assert.All([.. early[..5], .. early[20..]], task => Assert.IsType<TimeoutException>(task.Exception?.InnerException));
        Assert.DoesNotContain([.. early[5..20], .. late], task => task.IsCompleted);
    }

    private Task<Result>[] Send(int count, int bytes = 0)
    {
        var operation = new Operation { Part = new Part { Data = ByteString.CopyFrom(new byte[bytes]) } };
        Task<Result>[] tasks = [.. Enumerable.Range(0, count).Select(_ => _batcher.SendAsync(operation, default))];
        RunDue();
        return tasks;
    }

    private void RunDue()
    {
        while (_due.TryDequeue(out var work)) work.Run();
    }
}
