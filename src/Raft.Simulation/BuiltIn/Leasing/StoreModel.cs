using System.Collections.Immutable;
using System.Text;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Coordination;
using Raft.Simulation.Histories;

namespace Raft.Simulation.Leasing;

/// <summary>A key of the <see cref="StoreModel"/>.</summary>
internal sealed record ModelKey(string Key, string Value, long Version, long Lease)
{
    /// <summary>The value with which it was created.</summary>
    public string FirstValue { get; init; } = "";

    /// <summary>Its time to live in milliseconds; 0 for none. The model does not know the lease of such a key.</summary>
    public long TimeToLive { get; init; }

    public override string ToString() =>
        $"{Key} = {Value} (version {Version}, {(TimeToLive == 0 ? $"lease {Lease}" : $"for {TimeToLive} ms")})";
}

/// <summary>A state of the <see cref="StoreModel"/>.</summary>
internal sealed record ModelStore(ImmutableSortedDictionary<string, ModelKey> Keys, ImmutableSortedSet<long> Leases, bool Counts)
{
    public bool Equals(ModelStore? other) =>
        Counts == other?.Counts && Leases.SequenceEqual(other.Leases) && Keys.Values.SequenceEqual(other.Keys.Values);

    public override int GetHashCode() => Keys.Values.Aggregate(Leases.Count, HashCode.Combine);

    public override string ToString() => $"[{string.Join(", ", Keys.Values)}] with the leases [{string.Join(", ", Leases)}]";
}

/// <summary>
/// Keys, leases and transactions when calls run one after another; it shares no code with the store. Outputs are text. The
/// revisions of calls with an unknown outcome are unknown, so the value that only one call writes stands for its revision.
/// </summary>
/// <param name="valueAt">Returns the value of the call that has a revision, which a client has read.</param>
internal sealed class StoreModel(Func<long, string> valueAt) : DeterministicModel<ModelStore, StoreCall, string>
{
    public static readonly string Done = Output(StoreOutcome.Done, []);

    private static readonly string NoLease = Output(StoreOutcome.LeaseNotFound, []);

    public override ModelStore Initial { get; } =
        new(ImmutableSortedDictionary.Create<string, ModelKey>(StringComparer.Ordinal), [], Counts: false);

    /// <summary>Returns an answer of the real store as an output.</summary>
    public static string OutputOf(StoreResult result) => Output(result.Outcome, result.Results.Select(one => Output(
        one.Entries.Select(item => new ModelKey(item.Key, item.Value.ToStringUtf8(), item.Overwrites + 1, item.Lease)
        {
            TimeToLive = item.TimeToLive,
        }),
        one.Deleted)));

    public override ModelStore Apply(ModelStore state, StoreCall input, out string output)
    {
        (var after, output) = input switch
        {
            StoreCall.Upgrade => (state with { Counts = true }, Done),
            StoreCall.Grant grant => (state with { Leases = state.Leases.Add(grant.Lease) }, Done),
            StoreCall.Renew renew => (state, state.Leases.Contains(renew.Lease) ? Done : NoLease),
            StoreCall.End end => state.Leases.Contains(end.Lease) ? (Without(state, end.Lease), Done) : (state, NoLease),
            StoreCall.Expire expire => state.Keys.GetValueOrDefault(expire.Key) is { TimeToLive: > 0 } key
                ? (Without(state, [key]), Done)
                : (state, NoLease),
            StoreCall.Put put => (Put(state, put.Key, put.Value, lease: 0), Done),
            _ => Run(state, ((StoreCall.Transact)input).Transaction),
        };
        return after;
    }

    public override bool IsReadOnly(StoreCall input, string output) => input is StoreCall.Renew || output == NoLease;

    private static string Output(StoreOutcome outcome, IEnumerable<string> results) =>
        string.Join(' ', [$"{outcome}", .. results]);

    private static string Output(IEnumerable<ModelKey> read, int deleted) =>
        deleted > 0 ? $"[{deleted} deleted]" : $"[{string.Join(", ", read)}]";

    private static ModelStore Without(ModelStore state, long lease) =>
        Without(state, state.Keys.Values.Where(key => key.Lease == lease)) with { Leases = state.Leases.Remove(lease) };

    private static ModelStore Without(ModelStore state, IEnumerable<ModelKey> keys) =>
        state with { Keys = state.Keys.RemoveRange(keys.Select(key => key.Key)) };

    private static ModelStore Put(ModelStore state, string key, string value, long lease, TimeSpan? timeToLive = null)
    {
        var former = state.Counts ? state.Keys.GetValueOrDefault(key) : null;
        var next = new ModelKey(key, value, (former?.Version ?? 0) + 1, lease)
        {
            FirstValue = former?.FirstValue ?? value,
            TimeToLive = (long)(timeToLive?.TotalMilliseconds ?? 0),
        };
        return state with { Keys = state.Keys.SetItem(key, next) };
    }

    private (ModelStore, string) Run(ModelStore before, Transaction transaction)
    {
        var (state, holds) = (before, transaction.If.All(compare => Holds(before, compare)));
        List<string> results = [];
        foreach (var operation in holds ? transaction.Then : transaction.Else)
        {
            if (operation.Lease != 0 && !state.Leases.Contains(operation.Lease)) return (before, NoLease);
            ModelKey[] named = [.. state.Keys.Values.Where(key => Names(operation, key.Key))];
            var value = Encoding.UTF8.GetString(operation.Value.Span);
            (state, var result) = operation.Kind switch
            {
                KeyOperationKind.Put => (Put(state, operation.Key, value, operation.Lease, operation.TimeToLive), Output([], 0)),
                KeyOperationKind.Get or KeyOperationKind.GetPrefix => (state, Output(named, 0)),
                _ => (Without(state, named), Output([], named.Length)),
            };
            results.Add(result);
        }

        return (state, Output(holds ? StoreOutcome.Done : StoreOutcome.ConditionFailed, results));
    }

    private static bool Names(KeyOperation operation, string key) =>
        operation.Kind is KeyOperationKind.GetPrefix or KeyOperationKind.DeletePrefix
            ? key.StartsWith(operation.Key, StringComparison.Ordinal)
            : key == operation.Key;

    private bool Holds(ModelStore state, Compare compare)
    {
        var key = state.Keys.GetValueOrDefault(compare.Key);
        if (key is null && compare.Target == CompareTarget.Value) return false;
        var difference = compare.Target switch
        {
            CompareTarget.Value => string.CompareOrdinal(key!.Value, Encoding.UTF8.GetString(compare.Bytes.Span)),
            CompareTarget.Version => (key?.Version ?? 0) - compare.Number,
            CompareTarget.Lease => (key?.Lease ?? 0) - compare.Number,
            CompareTarget.Revision => Differs(key?.Value, compare.Number),
            _ => Differs(key?.FirstValue, compare.Number),
        };
        return compare.Operator switch
        {
            CompareOperator.Equal => difference == 0,
            CompareOperator.Greater => difference > 0,
            CompareOperator.Less => difference < 0,
            _ => difference != 0,
        };
    }

    /// <summary>Values don't tell which revision is higher, so the clients compare revisions only for equality.</summary>
    private int Differs(string? value, long revision) => value == (revision == 0 ? null : valueAt(revision)) ? 0 : 1;
}
