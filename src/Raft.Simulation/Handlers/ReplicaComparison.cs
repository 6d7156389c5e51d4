using System.Text;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Raft.Simulation.Checks;
using Raft.Simulation.Clusters;

namespace Raft.Simulation.Handlers;

/// <summary>After the same entry, all nodes have the same actors: bytes, revisions, reminders, inboxes and records.</summary>
/// <param name="group">The group.</param>
internal sealed class ReplicaComparison(SimulatedGroup group)
{
    private const int ShownBytes = 300;

    private readonly Dictionary<LogIndex, (NodeId Node, (string Key, ActorRecord Record)[] Actors)> _first = [];
    private readonly Dictionary<LogIndex, (string Key, InboxMessage Message)[]> _inboxes = [];
    private readonly Dictionary<LogIndex, StoredActor[]> _records = [];

    public WorkloadRule Rule { get; } = new("replicas are equal", group);

    /// <returns>Whether no node has applied the entry before.</returns>
    public bool OnApplied(NodeView node, LogIndex index, ActorStateMachine machine)
    {
        (string Key, ActorRecord Record)[] actors = [.. machine.Actors];
        (string Key, InboxMessage Message)[] kept =
            [.. machine.Inboxes.KeysFrom("").SelectMany(key => machine.Inboxes.Of(key).All, (key, message) => (key, message))];
        StoredActor[] records = [.. machine.Store.Records.All];
        _inboxes.TryAdd(index, kept);
        _records.TryAdd(index, records);
        if (_first.TryAdd(index, (node.Id, actors))) return true;
        var (other, expected) = _first[index];
        var at = 0;
        while (at < actors.Length && at < expected.Length && AreEqual(actors[at], expected[at])) at++;
        if (!Rule.Holds(at == actors.Length && at == expected.Length))
            Rule.Violated($"after entry {index}, {other} has {Text(expected, at)}", $"{node} has {Text(actors, at)}");
        else if (!kept.SequenceEqual(_inboxes[index]))
            Rule.Violated($"after entry {index}, {other} keeps [{Text(_inboxes[index])}]", $"{node} has [{Text(kept)}]");
        else if (!records.SequenceEqual(_records[index]))
            Rule.Violated($"after entry {index}, {other} has {_records[index].Length} rows of records", $"{node} has others");
        return false;
    }

    private static bool AreEqual((string Key, ActorRecord Record) left, (string Key, ActorRecord Record) right) =>
        left.Key == right.Key
        && left.Record.Revision == right.Record.Revision
        && left.Record.State.Span.SequenceEqual(right.Record.State.Span)
        && (left.Record.Reminders ?? []).SequenceEqual(right.Record.Reminders ?? []);

    private static string Text((string Key, InboxMessage Message)[] kept) =>
        string.Join(", ", kept.Select(one => $"{one.Message.Lane} to {one.Key}: {one.Message.Status}"));

    private static string Text((string Key, ActorRecord Record)[] actors, int at)
    {
        if (at == actors.Length) return "no further actor";
        var (key, record) = actors[at];
        var state = Encoding.UTF8.GetString(record.State.Span[..Math.Min(record.State.Length, ShownBytes)]);
        return $"{key} in revision {record.Revision} with {record.Reminders?.Count ?? 0} reminders and the state {state}";
    }
}
