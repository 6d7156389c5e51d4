using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using Microsoft.Extensions.Logging;
using Raft.ReplicatedActors.Kinds;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

public sealed class MapperUseTests
{
    [Fact]
    public void A_handler_may_compute_log_wait_and_ask_actors() =>
        Assert.All(HandlersOf<Closed>(), one => Assert.True(MapperUse.IsRuledOut(one), one.Name));

    [Fact]
    public void A_service_a_function_or_unknown_code_may_be_a_mapper() =>
        Assert.All(HandlersOf<Open>(), one => Assert.False(MapperUse.IsRuledOut(one), one.Name));

    private static MethodInfo[] HandlersOf<T>()
    {
        var all = typeof(T).GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly);
        Assert.NotEmpty(all);
        return all;
    }

    public sealed class Closed(ILogger<Closed> log, TimeProvider time) : ReplicatedActor<List<Note>>
    {
        private static readonly ImmutableArray<string> Names = ["ann", "bob"];

        public async Task<int> ByLinq() => (await Task.WhenAll(Names.Select(CountAsync))).Sum();

        public async Task<string> ByItsState()
        {
            List<Task<int>> all = [.. State.Select(note => CountAsync((note with { Id = Guid.Empty }).Text))];
            foreach (var one in all) await one.WaitAsync(TimeSpan.FromSeconds(1), time);
            return log.IsEnabled(LogLevel.Debug) ? $"{all.Count} at {time.GetUtcNow()}" : throw new ActorRefusedException("No.");
        }

        public async Task<T?> ByRecursion<T>(int times) =>
            await CountAsync("ann") < times ? await ByRecursion<T>(times - 1) : default;

        private Task<int> CountAsync(string name) => Context.Get<Worker>(name).AskAsync(new GetCount());
    }

    public class Open(IServiceProvider services, Func<int> ask) : ReplicatedActor<string>
    {
        private static readonly ConcurrentDictionary<string, int> Cache = new();
        private static readonly long[] Counts = [0];
        private static readonly object Anything = new();

        public object? ByAService() => services.GetService(typeof(int));

        public Task<int> ByAFunctionInALambda() => Task.Run(() => State.Length + ask());

        public int ByAStaticCache() => Cache[State];

        public long ByAStaticArray() => Counts[State.Length];

        public string ByAStaticObject() => $"{State} {Anything}";

        public void ByReflection() => typeof(Note).GetProperty(State)!.SetValue(State, value: null);

        public async Task<bool> ByAFileInAHelper() => await ExistsAsync(State);

        public int ByWhatADerivedClassDoes() => Hook();

        protected virtual int Hook() => 0;

        private static async Task<bool> ExistsAsync(string path)
        {
            await Task.Yield();
            return File.Exists(path);
        }
    }
}
