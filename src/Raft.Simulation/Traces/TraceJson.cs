using System.Text.Encodings.Web;
using System.Text.Json;
using Raft.Actors.Protocol;

namespace Raft.Simulation.Traces;

/// <summary>
/// A trace as JSON for the script of the page. Each event is an array that starts with its kind, its time in ticks of 100 ns,
/// and its machine, followed by the fields of its record in order.
/// </summary>
/// <remarks>
/// Everything except ASCII is escaped, and so are <c>&lt;</c>, <c>&gt;</c>, <c>&amp;</c> and quotes, so that no text can end
/// the enclosing script element. The encoder replaces half surrogates, which a command may contain.
/// </remarks>
internal static class TraceJson
{
    private static readonly JsonSerializerOptions Options = new() { Encoder = JavaScriptEncoder.Default };

    /// <summary>Formats the trace as JSON in ASCII.</summary>
    public static string Serialize(Trace trace)
    {
        var events = trace.Events.Select(RowOf);
        return JsonSerializer.Serialize(
            new { title = trace.Title, command = trace.Command, nodes = trace.Nodes, clients = trace.Clients, events }, Options);
    }

    private static object?[] RowOf(TraceEvent traced) => traced switch
    {
        MessageTraveled e => ["message", e.At.Ticks, e.Machine, e.To, e.Kind, e.Detail, e.Arrival?.Ticks, Name(e.Fate)],
        NodeChanged e =>
        [
            "node", e.At.Ticks, e.Machine, e.Role.Name(), e.Term, e.VotedFor, e.Leader, e.CommitIndex, e.LastApplied,
            e.DurableIndex, e.KeptUpTo, e.Appended.Select(entry => new object[] { entry.Index, entry.Term, entry.Text }),
        ],
        MachineUpOrDown e => ["power", e.At.Ticks, e.Machine, e.IsUp, e.Why],
        FaultLasted e =>
            ["fault", e.At.Ticks, e.Machine, e.Kind, e.Text, e.Until.Ticks, e.CutLinks.SelectMany(l => new[] { l.From, l.To })],
        Noted e => ["note", e.At.Ticks, e.Machine, e.Text],
        OperationLasted e => ["operation", e.At.Ticks, e.Machine, e.Call, e.Outcome, e.Until?.Ticks],
        PropertyViolated e => ["violation", e.At.Ticks, e.Machine, e.Check, e.Source, e.Fact, e.Contradiction],
        _ => throw new ArgumentException($"no way to draw a {traced.GetType().Name}", nameof(traced)),
    };

    private static string Name(MessageFate fate) => fate switch
    {
        MessageFate.Delivered => "delivered",
        MessageFate.Lost => "lost",
        MessageFate.Cut => "cut",
        MessageFate.ReceiverDown => "receiver down",
        _ => throw new ArgumentOutOfRangeException(nameof(fate), fate, null),
    };
}
