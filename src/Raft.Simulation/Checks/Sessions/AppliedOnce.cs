using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Sessions;

/// <summary>
/// A command is applied once, however often it arrives: no state machine applies it at another index, and every client that
/// sends it gets that index. The same holds for an idempotency key during its lifetime, and only one caller gets its answer.
/// </summary>
internal sealed class AppliedOnce() : Check("applied once", "Raft §8, dissertation §6.3, hazard 20")
{
    private readonly Dictionary<object, SortedList<long, Application>> _applied = [];
    private readonly SortedSet<long> _keyed = [];
    private readonly HashSet<LogIndex> _void = [];
    private readonly Dictionary<LogIndex, string?> _owners = [];
    private readonly CommandNames _names = new();
    private LogIndex _read;

    /// <summary>The first entry that gives keys a lifetime, if one of those that were read does.</summary>
    private long _lifetimeAt = long.MaxValue;

    /// <inheritdoc/>
    public override void OnProposalsDelivered(
        ClusterView cluster, NodeView node, string client, IReadOnlyList<Proposal> proposals) =>
        _names.Observe(client, proposals);

    /// <inheritdoc/>
    public override void OnVoid(LogIndex index) => _void.Add(index);

    /// <inheritdoc/>
    public override void OnApplied(
        ClusterView cluster, NodeView node, LogIndex index, ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> result)
    {
        while (_lifetimeAt == long.MaxValue && _read < index && node.Log.TermAt(_read.Next()) is not null)
        {
            if (node.Log[_read = _read.Next()].Kind == EntryKind.KeyLifetime) _lifetimeAt = _read.Value;
        }

        if (_void.Contains(index) || node.Log.TermAt(index) is null) return;
        if (CommandNames.NameOf(node.Log[index].Origin) is not { } name) return;
        Examine();
        if (!_applied.TryGetValue(name, out var known)) _applied.Add(name, known = []);
        if (known.ContainsKey(index.Value)) return;

        var now = new Application(node.Id, node.Log[index].Time);
        var others = known.Where(other => !(name is IdempotencyKey key && IsForgotten(cluster, key, other, (index.Value, now))));
        foreach (var (other, first) in others)
            throw Violated($"{first.Node} applied command {name} at index {other}", $"{node} applied it at index {index}");
        known.Add(index.Value, now);
        if (name is IdempotencyKey) _keyed.Add(index.Value);
    }

    /// <inheritdoc/>
    public override void OnReplySent(ClusterView cluster, NodeView node, string client, ClientReply reply)
    {
        if (reply is not CommandApplied applied || _names.NameOf(client, reply.RequestId) is not { } name) return;
        Examine();
        if (!_applied.TryGetValue(name, out var known) || !known.ContainsKey(applied.Index.Value))
            throw Violated(
                $"{node} told {client} that command {name} was applied at index {applied.Index}",
                known is null ? "no node has applied it" : $"{known.Values[0].Node} applied it at index {known.Keys[0]}");
        if (name is IdempotencyKey key && !_owners.TryAdd(applied.Index, key.Owner) && _owners[applied.Index] != key.Owner)
            throw Violated($"a caller has got the answer to key '{key}'", $"{node} gave it to another caller at {client}");
    }

    /// <summary>
    /// Whether the group may have forgotten the key between the two attempts, because it was too old. A key from before the
    /// lifetime may also have been displaced by others, once its client had given up.
    /// </summary>
    private bool IsForgotten(
        ClusterView cluster, IdempotencyKey key, KeyValuePair<long, Application> first, (long Index, Application At) second)
    {
        var (from, to) = (Math.Min(first.Key, second.Index), Math.Max(first.Key, second.Index));
        var (age, settings) = ((first.Value.Time - second.At.Time).Duration(), cluster.Settings);
        if (from > _lifetimeAt) return age >= (key.OwnLifetime ?? settings.IdempotencyKeyLifetime);
        var between = _keyed.Count(index => index > from && index < to);
        return age >= settings.IdempotencyKeyLifetime
            || (age >= settings.Client.RequestTimeout && (age >= settings.SessionTimeout || between >= settings.MaxSessions));
    }

    private readonly record struct Application(NodeId Node, TimeSpan Time);
}
