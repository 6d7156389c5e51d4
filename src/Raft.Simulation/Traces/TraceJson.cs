using System.Text;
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
/// the enclosing script element.
/// </remarks>
internal static class TraceJson
{
    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.Default, Indented = false };

    /// <summary>Formats the trace as JSON in ASCII.</summary>
    public static string Serialize(Trace trace)
    {
        using var buffer = new MemoryStream();
        using (var json = new Utf8JsonWriter(buffer, Options))
        {
            json.WriteStartObject();
            Property("title", trace.Title);
            Property("command", trace.Command);
            Property("nodes", trace.Nodes);
            Property("clients", trace.Clients);
            Property("events", trace.Events.Select(RowOf));
            json.WriteEndObject();

            void Property(string name, object value)
            {
                json.WritePropertyName(name);
                Write(json, value);
            }
        }

        return Encoding.ASCII.GetString(buffer.GetBuffer(), 0, (int)buffer.Length);
    }

    private static object?[] RowOf(TraceEvent traced) => traced switch
    {
        MessageTraveled e => ["message", e.At, e.Machine, e.To, e.Kind, e.Detail, e.Arrival, Name(e.Fate)],
        NodeChanged e =>
        [
            "node", e.At, e.Machine, e.Role.Name(), e.Term, e.VotedFor, e.Leader, e.CommitIndex, e.LastApplied, e.DurableIndex,
            e.KeptUpTo, e.Appended.Select(entry => new object[] { entry.Index, entry.Term, entry.Text }),
        ],
        MachineUpOrDown e => ["power", e.At, e.Machine, e.IsUp, e.Why],
        FaultLasted e => ["fault", e.At, e.Machine, e.Kind, e.Text, e.Until, e.CutLinks.SelectMany(l => new[] { l.From, l.To })],
        Noted e => ["note", e.At, e.Machine, e.Text],
        OperationLasted e => ["operation", e.At, e.Machine, e.Call, e.Outcome, e.Until],
        PropertyViolated e => ["violation", e.At, e.Machine, e.Check, e.Source, e.Fact, e.Contradiction],
        _ => throw new ArgumentException($"no way to draw a {traced.GetType().Name}", nameof(traced)),
    };

    private static void Write(Utf8JsonWriter json, object? value)
    {
        switch (value)
        {
            case null: json.WriteNullValue(); break;
            case string text: json.WriteStringValue(Text(text)); break;
            case bool flag: json.WriteBooleanValue(flag); break;
            case long number: json.WriteNumberValue(number); break;
            case TimeSpan time: json.WriteNumberValue(time.Ticks); break;
            default:
                json.WriteStartArray();
                foreach (var item in (IEnumerable<object?>)value) Write(json, item);
                json.WriteEndArray();
                break;
        }
    }

    /// <summary>JSON can't represent half surrogates, which a command may contain.</summary>
    private static string Text(string text) => Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text));

    private static string Name(MessageFate fate) => fate switch
    {
        MessageFate.Delivered => "delivered",
        MessageFate.Lost => "lost",
        MessageFate.Cut => "cut",
        MessageFate.ReceiverDown => "receiver down",
        _ => throw new ArgumentOutOfRangeException(nameof(fate), fate, null),
    };
}
