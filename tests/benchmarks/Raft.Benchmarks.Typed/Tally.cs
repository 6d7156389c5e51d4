using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Raft.Benchmarks.Typed;

/// <summary>The README's counter, with queries and with calls of other counters.</summary>
internal interface ITally : IActor
{
    Task<int> Add(int by);

    /// <summary>Awaits the next counter, which awaits the last one if there is one. Each adds one.</summary>
    Task<int> AddAfter(string next, string? last);

    [ReadOnly]
    Task<int> Read();

    /// <summary>Reads the ten counters that follow a number, all at once.</summary>
    [ReadOnly]
    Task<int> Sum(int number);
}

/// <summary>The names of the counters, in both systems.</summary>
internal static class TallyNames
{
    /// <summary>The number of counters that callers choose from.</summary>
    public const int Count = 1000;

    public static string Of(int number) => $"c{number}";

    public static IEnumerable<string> TenAfter(int number) => Enumerable.Range(number + 1, 10).Select(i => Of(i % Count));
}

/// <inheritdoc cref="ITally"/>
[UsesOnlyActors]
internal sealed class Tally : ReplicatedActor<int>, ITally
{
    public async Task<int> Add(int by) => State += by;

    public async Task<int> AddAfter(string next, string? last)
    {
        if (last is null) await Context.Get<ITally>(next).Add(1);
        else await Context.Get<ITally>(next).AddAfter(last, null);
        return ++State;
    }

    public async Task<int> Read() => State;

    public async Task<int> Sum(int number) =>
        (await Task.WhenAll(TallyNames.TenAfter(number).Select(name => Context.Get<ITally>(name).Read()))).Sum();
}
