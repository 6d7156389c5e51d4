using System.Globalization;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Raft.Simulation.Checks;
using Raft.Simulation.Faults;
using Raft.Simulation.Network;
using Raft.Simulation.Traces;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Clusters;

/// <summary>Records what happens in a run, in words, for the diagram.</summary>
/// <param name="group">The number of the group that the diagram shows.</param>
internal sealed class TraceRecorder(int group = 0)
{
    private readonly List<TraceEvent> _events = [];

    public int Group { get; } = group;

    public void OnMessage(Packet packet, MessageFate fate, TimeSpan? arrival) => _events.Add(new MessageTraveled(
        packet.SentAt,
        packet.From.Machine.Line,
        packet.To.Machine.Line,
        packet.Message.GetType().Name,
        MessageDescription.Of(packet.Message),
        arrival,
        fate));

    public void OnNodeChanged(SimulatedGroup group, NodeChange change)
    {
        var node = change.Node;
        var state = change.After;
        var kept = change.FirstChanged is { } first ? first.Previous() : node.Log.LastIndex;
        if (!change.IsSameIncarnation) kept = LogIndex.Zero;
        _events.Add(new NodeChanged(
            group.Loop.Now,
            node.Id.Value,
            state.Role,
            state.Term.Value,
            state.VotedFor?.Value,
            state.Leader?.Value,
            state.CommitIndex.Value,
            state.LastApplied.Value,
            state.DurableIndex.Value,
            kept.Value,
            [.. node.Log.Range(kept.Next(), node.Log.LastIndex).Select(e => Words(group, e))]));
    }

    public void OnUpOrDown(TimeSpan now, string machine, bool isUp, string why) =>
        _events.Add(new MachineUpOrDown(now, machine, isUp, why));

    public void OnNote(TimeSpan now, string machine, string text) => _events.Add(new Noted(now, machine, text));

    public void OnFault(SimulatedGroup group, Fault fault)
    {
        var cut = new NetworkFaults(group).CutLinks(fault);
        var machine = fault.Nodes.Count == 1 && cut.Count == 0 ? group.Nodes[fault.Nodes[0]].Name : "";
        _events.Add(new FaultLasted(
            fault.At,
            machine,
            fault.Kind.ToString(),
            fault.ToString(),
            fault.End,
            [.. cut.Select(l => (l.From.Name, l.To.Name))]));
    }

    /// <summary>Returns all recorded events in order of time, with the clients' operations and the violation.</summary>
    public Trace ToTrace(string title, string command, SimulatedGroup group, Violation? violation)
    {
        var operations = group.Observer.History.Select(o => (TraceEvent)new OperationLasted(
            o.InvokedAt, $"c{o.Client + 1}", Words(group, o.Request), Outcome(o), o.ReturnedAt));
        TraceEvent[] end = violation is { } v
            ? [new PropertyViolated(group.Loop.Now, MachineOf(group, v), v.Check, v.Source, v.Fact, v.Contradiction)]
            : [];
        return new Trace(
            title,
            command,
            [.. group.Nodes.Select(n => n.Name)],
            [.. group.Machines.Except(group.Nodes).Select(m => m.Name)],
            [.. _events.Concat(operations).OrderBy(e => e.At), .. end]);
    }

    /// <summary>Returns the last node that the contradiction names, as the place of the violation.</summary>
    private static string MachineOf(SimulatedGroup group, Violation violation) =>
        violation.Contradiction.Split(' ', ',', ':').LastOrDefault(word => group.Nodes.Any(n => n.Name == word)) ?? "";

    private static string Outcome(Operation operation) => operation.Outcome switch
    {
        OperationOutcome.Done => string.Create(CultureInfo.InvariantCulture, $"done at index {operation.Index}"),
        OperationOutcome.NotDone => "not done",
        OperationOutcome.Unknown => "unknown",
        _ => "under way",
    };

    private static string Words(SimulatedGroup group, Request request) =>
        request.Text.Length > 0 ? request.Text : group.Workload.Describe(request.Payload);

    private static TracedEntry Words(SimulatedGroup group, LogEntry entry) => new(
        entry.Index.Value,
        entry.Term.Value,
        entry.Kind switch
        {
            EntryKind.Command => group.Workload.Describe(entry.Command),
            EntryKind.OpenSession or EntryKind.OpenSaltedSession => "open session",
            EntryKind.Upgrade or EntryKind.SecondUpgrade => "upgrade",
            EntryKind.KeyLifetime => "key lifetime",
            EntryKind.Readmission => "readmission",
            EntryKind.EffectsDelivered => "effects delivered",
            EntryKind.Configuration => $"members {MembersCodec.Decode(entry.Command)}",
            _ => "no-op",
        });
}
