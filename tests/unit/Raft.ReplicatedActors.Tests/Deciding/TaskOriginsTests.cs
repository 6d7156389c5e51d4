using System.Threading.Channels;
using Raft.ReplicatedActors.Kinds;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

public sealed class TaskOriginsTests
{
    private static readonly Task Shared = Task.CompletedTask;

    private static readonly Dictionary<string, Delegate> OfActors = new()
    {
        ["one"] = () => Bob.AskAsync(new GetCount()),
        ["LINQ"] = async () => (await Task.WhenAll(Enumerable.Range(0, 9).Select(_ => Bob.AskAsync(new GetCount())))).Sum(),
        ["a list"] = async () =>
        {
            List<Task<int>> all = [Bob.AskAsync(new GetCount()), Task.FromResult(1)];
            foreach (var one in all) await one.WaitAsync(CancellationToken.None);
        },
        ["a generic, recursive helper"] = () => RepeatAsync<int>(3),
    };

    private static readonly Dictionary<string, Delegate> OfOthers = new()
    {
        ["a class of .NET"] = async (HttpClient http) => await http.SendAsync(null!),
        ["an interface"] = async (IAsyncDisposable service) => await service.DisposeAsync(),
        ["a function"] = (Func<Task> ask) => ask(),
        ["a field"] = async () => await Shared,
        ["a stream"] = (ChannelReader<int> queue) => queue.ReadAllAsync(),
        ["a promise"] = (TaskCompletionSource promise) => promise.Task,
        ["a lambda"] = (Stream file) => Task.WhenAll(Enumerable.Range(0, 9).Select(_ => file.FlushAsync())),
        ["a lambda without a result"] = (List<Task> all, List<Stream> files) => files.ForEach(one => all.Add(one.FlushAsync())),
        ["a helper"] = (Stream file) => FlushAsync(file),
    };

    private static ActorHandle<Worker> Bob => new ActorContext("ann").Get<Worker>("bob");

    [Fact]
    public void Calls_of_actors_are_recognised_through_collections_and_helpers() =>
        Assert.All(OfActors, one => Assert.True(TaskOrigins.AreOnlyActors(one.Value.Method), one.Key));

    [Fact]
    public void Any_other_task_may_come_from_outside() =>
        Assert.All(OfOthers, one => Assert.False(TaskOrigins.AreOnlyActors(one.Value.Method), one.Key));

    private static async Task<T?> RepeatAsync<T>(int times) =>
        await Bob.AskAsync(new GetCount()) < times ? await RepeatAsync<T>(times - 1) : default;

    private static async Task FlushAsync(Stream file) => await file.FlushAsync();
}
