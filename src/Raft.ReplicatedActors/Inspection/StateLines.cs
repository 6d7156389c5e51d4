using System.Buffers;
using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Raft.Actors.Formatting;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Indexes;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>Writes and reads the lines of an export, each a JSON object with one actor (docs/formats.md).</summary>
internal sealed partial class StateLines(ActorCatalog catalog, ActorKind kind)
{
    private static readonly JsonDocumentOptions Strict = new() { MaxDepth = 1000, AllowDuplicateProperties = false };
    private static readonly string[] Known = ["kind", "name", "version", "unknown", "tabs", "state"];

    private readonly StateVersions _versions = catalog.Shapes.StatesOf(kind);
    private readonly Dictionary<MethodInfo, bool> _isSteady = [];

    private Dictionary<ulong, Shape> OfOrleans =>
        field ??= _versions.Shapes.ToDictionary(shape => shape.Id, shape => OrleansJson.WriterOf(shape.Shape));

    private bool IsJson => catalog.LegacyCodec is JsonRaftCodec;

    /// <param name="name">The actor's name.</param>
    /// <param name="state">Its state in the current shape.</param>
    public string Write(string name, ReadOnlyMemory<byte> state)
    {
        var line = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(line))
        {
            json.WriteStartObject();
            json.WriteString("kind", kind.Name);
            json.WriteString("name", name);
            json.WriteNumber("version", _versions.Current.Version);
            if (UnknownIn(_versions.Hold(state, _versions.Current.Id, ShapeHistory.Empty)).ToArray() is [_, ..] unknown)
            {
                json.WritePropertyName("unknown");
                JsonSerializer.Serialize(json, unknown);
            }

            if (IsJson && state.Span.Count(KeyComparison.Tab) is > 0 and var tabs) json.WriteNumber("tabs", tabs);
            json.WritePropertyName("state");
            if (IsJson) json.WriteRawValue(state.Span, skipInputValidation: true);
            else json.WriteBase64StringValue(state.Span);
            json.WriteEndObject();
        }

        // A converter may have written raw JSON with line breaks between its tokens.
        return Encoding.UTF8.GetString(line.WrittenSpan).Replace('\n', ' ').Replace('\r', ' ');
    }

    /// <summary>Returns the actor of a line, with its state in the current shape.</summary>
    /// <exception cref="FormatException">The line is not such an actor, or a part of it would be lost.</exception>
    public (string Name, ReadOnlyMemory<byte> State) Read(string line)
    {
        try
        {
            using var json = JsonDocument.Parse(line, Strict);
            var fields = FieldsOf(json.RootElement);
            var kept = fields.TryGetValue("unknown", out var names) ? names.EnumerateArray().Select(name => name.ToString()) : [];
            return (NameIn(fields["name"]), StateIn(fields["state"], ShapeIn(fields), kept, fields.ContainsKey("version")));
        }
        catch (ActorFailedException e) when (e.InnerException is { } cause)
        {
            throw new FormatException($"Its state does not fit {kind.Name}: {TextOf(cause.InnerException ?? cause)}", e);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentException)
        {
            throw new FormatException($"It is not one whole JSON object, as each line must be: {TextOf(e)}", e);
        }
        catch (Exception e) when (e is ActorFailedException or ActorDefinitionException or ActorRefusedException)
        {
            throw new FormatException(e.Message, e);
        }
    }

    /// <summary>Keeps texts, and the tabs that follow a bracket and precede a value. Any other white space is layout.</summary>
    [GeneratedRegex("""("(?>[^"\\]+|\\.)*"|(?<=[\[{])\t+(?![ \t\r\n]))|[ \t\r\n]+""")]
    private static partial Regex KeptOrLayout();

    private static IEnumerable<string> UnknownIn(ReplicatedActor holder) => (holder.Unknown as UnknownMembers)?.Names ?? [];

    /// <summary>JSON counts the lines within this one, which would mislead.</summary>
    private static string TextOf(Exception failure) => $"{failure.Message.Split(" LineNumber: ")[0].TrimEnd(' ', '|', '.')}.";

    private Dictionary<string, JsonElement> FieldsOf(JsonElement line)
    {
        var fields = line.EnumerateObject().ToDictionary(one => one.Name, one => one.Value, StringComparer.OrdinalIgnoreCase);
        if (!fields.ContainsKey("name") || !fields.TryGetValue("state", out var state)
            || fields.Keys.Except(Known, fields.Comparer).Any())
            throw new FormatException("It needs the fields name and state, and may have only kind and version besides.");

        // Once a state has a tab, all white space after a bracket is read as a comparer.
        if (state.GetRawText() is var text && text.Contains('\t'))
            fields["state"] = JsonElement.Parse(text = KeptOrLayout().Replace(text, "$1"), Strict);
        if (fields.TryGetValue("tabs", out var tabs) && $"{tabs}" != $"{text.Count('\t')}")
            throw new FormatException(
                "Its state has lost the tabs that stand for the comparers of its sets and dictionaries: import the line as it "
                + "was exported. To use the comparers of the initializers instead, remove the field tabs.");
        return fields.TryGetValue("kind", out var named) && named.ToString() != kind.Name
            ? throw new FormatException($"It is an actor of the kind '{named}', not of {kind.Name}.")
            : fields;
    }

    /// <summary>A Guid or a number in another spelling would name an actor that no caller finds.</summary>
    private string NameIn(JsonElement field)
    {
        var name = field.ValueKind is JsonValueKind.String or JsonValueKind.Number ? field.ToString() : "";
        if (ActorName.ProblemOf(name) is { } problem) throw new FormatException(problem);
        try
        {
            foreach (var typed in ActorInterface.AllOf(kind.Actor)) name = typed.Refer(name).Name;
        }
        catch (ArgumentException e)
        {
            throw new FormatException(e.Message, e);
        }

        _ = kind.AffinityKeyOf(name);
        return name;
    }

    private NamedShape ShapeIn(Dictionary<string, JsonElement> fields) => !fields.TryGetValue("version", out var version)
        ? _versions.Current
        : _versions.Shapes.FirstOrDefault(shape => $"{shape.Version}" == version.ToString())
            ?? throw new FormatException($"This build has no migration from version {version} of the state of {kind.Name}.");

    private ReadOnlyMemory<byte> StateIn(JsonElement field, NamedShape shape, IEnumerable<string> kept, bool isExported)
    {
        var given = IsJson ? OrleansJson.Plain(field, TypeInShape.RootOf(shape.Shape)) : field.GetBytesFromBase64();
        if (shape.WriteBack?.Graph.Root is { } type) given = ImportedJson.Respell(given, type, Strict, isExported);
        if (shape.WriteBack?.FindLoss(given, IsSteady) is { } why)
            throw new FormatException($"Its state would be misread: {why}.");
        if (OrleansJson.IsMarked(field) && shape.WriteBack?.FindChange(given, OfOrleans[shape.Id]) is { } omitted)
            throw new FormatException(
                $"Its state would be misread: {omitted}. Orleans leaves out false, 0 and null. Move the initializer to NewState, "
                + "so that the member gets that value, or write the member into each line that lacks it.");
        var holder = _versions.Hold(given, shape.Id, ShapeHistory.Empty);
        if (holder.CurrentState is null && !holder.MayBeNullIn(kind.Actor)) throw new FormatException("Its state is null.");
        if (UnknownIn(holder).Except(kept).FirstOrDefault() is { } unknown)
            throw new FormatException(
                $"The state of {kind.Name} has no member {unknown}: rename or remove it in the file. Case matters.");
        catalog.Shapes.IndexesOf(kind).AddEntries(holder.CurrentState, []);
        var state = holder.CurrentState is null ? given : holder.Save(catalog.Codec);
        var limit = _versions.HasRows ? InlinedRows.MaxBytes : catalog.MaxStateBytes;
        return state.Length <= limit ? state : throw new FormatException($"Its state exceeds {Readable.Bytes(limit)}.");
    }

    /// <summary>Whether a computed member depends on the state alone, so that it must give what the line has.</summary>
    private bool IsSteady(MethodInfo getter)
    {
        if (_isSteady.TryGetValue(getter, out var isSteady)) return isSteady;
        var code = new IndexCode(_versions.Current.Shape);
        code.Add(getter, migrations: []);
        return _isSteady[getter] = code.Outside is null;
    }
}
