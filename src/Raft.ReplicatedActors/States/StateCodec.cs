using System.Buffers;
using System.IO.Hashing;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// Writes and reads the states, messages, results and events of actors with the program's codec. If that is JSON, ordinary types
/// survive, unknown properties of states are kept, and a value that would be lost is refused. A <see cref="JsonRaftCodec"/> and
/// this one read each other's bytes.
/// </summary>
internal sealed class StateCodec : IStateCodec
{
    private readonly JsonContracts? _json;

    private StateCodec(IRaftCodec plain)
        : this(plain, plain is JsonRaftCodec json ? JsonContracts.Of(json) : null)
    {
    }

    private StateCodec(IRaftCodec plain, JsonContracts? json) => (Plain, _json) = (plain, json);

    /// <summary>The program's codec.</summary>
    public IRaftCodec Plain { get; }

    /// <inheritdoc cref="JsonContracts.WithoutHooks"/>
    public StateCodec WithoutHooks => new(Plain, _json?.WithoutHooks);

    /// <summary>Whether only states are refused.</summary>
    private bool IsAfterCommit { get; init; }

    public static StateCodec Of(IRaftCodec codec) => codec as StateCodec ?? new StateCodec(codec);

    /// <summary>Returns a codec for the results of committed commands. A refusal would stop every node.</summary>
    public static StateCodec AfterCommit(JsonRaftCodec codec) => new(codec) { IsAfterCommit = true };

    /// <inheritdoc/>
    /// <exception cref="ActorDefinitionException">The value would not be read as it was written.</exception>
    public void Write<T>(IBufferWriter<byte> bytes, T value)
    {
        if (_json is null)
        {
            Plain.Write(bytes, value);
            return;
        }

        bytes.Write(WriteChecked(value, WrittenAs.Value, out _));
    }

    /// <inheritdoc cref="SharedValues"/>
    public ReadOnlyMemory<byte> WriteMessage<T>(T value, WrittenAs purpose)
    {
        if (_json is null) return Plain.Write(value);

        var written = WriteChecked(value, purpose, out var needsNoCopy);
        return needsNoCopy ? Written.From(value, written) : written;
    }

    /// <inheritdoc/>
    public T Read<T>(ReadOnlySequence<byte> bytes) =>
        _json is null ? Plain.Read<T>(bytes) : ReadJson<T>(bytes.IsSingleSegment ? bytes.FirstSpan : bytes.ToArray(), out _);

    /// <inheritdoc/>
    public T ReadState<T>(ReadOnlyMemory<byte> bytes, out object? unknown)
    {
        unknown = null;
        if (_json is null) return Plain.Read<T>(new ReadOnlySequence<byte>(bytes));
        var state = ReadJson<T>(bytes.Span, out var names);
        if (names is not null) unknown = new UnknownMembers(bytes, names, _json);
        return state;
    }

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> WriteState<T>(T state, object? unknown)
    {
        if (_json is null) return Plain.Write(state);
        var written = WriteChecked(state, WrittenAs.State, out _);
        return unknown is UnknownMembers members ? members.AddTo(written, KnownOf<T>(members), IsAfterCommit) : written;
    }

    /// <inheritdoc/>
    public ulong? HashOf<T>(T value) => UserCode.OrDefault<ulong?>(() =>
        XxHash3.HashToUInt64(_json is null ? Plain.Write(value).Span : WriteFields(value)));

    /// <inheritdoc/>
    public byte[] WriteFields<T>(T value) => JsonOutput.WriteFields(value, Contract<T>());

    /// <inheritdoc/>
    public bool ShareObjects(object state, object? other) => SharedObjects.AreIn(state, other);

    /// <summary>Returns a stored value as this program writes it.</summary>
    public byte[] KnownOf<T>(UnknownMembers members) =>
        JsonOutput.Write(ReadJson<T>(members.Stored.Span, out _), Contract<T>(), hasOptionalFields: true, out _);

    /// <summary>Reads JSON and writes it again, without a look at the rows of its collections.</summary>
    public byte[] Rewrite<T>(ReadOnlyMemory<byte> bytes)
    {
        using var rows = _json!.GraphOf(typeof(T)).HasRows ? RowScopes.EnterNone() : default(RowScopes.Entered?);
        return RewriteWhole<T>(bytes);
    }

    /// <summary>Reads JSON that has the elements of its collections, and writes it again with its computed members.</summary>
    public byte[] RewriteWhole<T>(ReadOnlyMemory<byte> bytes) =>
        JsonOutput.Write(ReadJson<T>(bytes.Span, out _), Contract<T>(), hasOptionalFields: true, out _);

    /// <summary>Returns the JSON of an object's first property.</summary>
    public string FirstValueOf(ReadOnlyMemory<byte> value)
    {
        using var json = JsonDocument.Parse(value, new JsonDocumentOptions { MaxDepth = int.MaxValue });
        return ElementPairs.KeyOf(json.RootElement, _json!);
    }

    /// <summary>Whether a value of a class is read as that class where a base type is declared.</summary>
    public bool KeepsClass(Type declared, Type value) => _json is null || declared == value
        || (_json.TypeOf(declared) is var stored && (stored.Converter is not null || stored.Element is not null
            || stored.Json.PolymorphismOptions?.DerivedTypes
                .Any(one => one.DerivedType == value && one.TypeDiscriminator is not null) == true));

    /// <summary>Returns what values of a type may contain; null unless the codec is JSON.</summary>
    public TypeGraph? GraphOf(Type type) => _json?.GraphOf(type);

    /// <inheritdoc/>
    public bool IsImmutable(Type declared, object state) =>
        _json?.GraphOf(declared).IsImmutable == true || Immutability.IsDeep(state.GetType());

    /// <summary>
    /// The one way of every value. Reading it back costs more than writing it, so that is left out where its type has a proof.
    /// </summary>
    private byte[] WriteChecked<T>(T value, WrittenAs purpose, out bool needsNoCopy, bool hasOptionalFields = false)
    {
        var (graph, isState) = (_json!.GraphOf(typeof(T)), purpose == WrittenAs.State);
        byte[] written;
        bool isInDoubt;
        try
        {
            written = JsonOutput.Write(value, (JsonTypeInfo<T>)graph.Contract, hasOptionalFields, out isInDoubt, purpose);
        }
        catch (Exception e) when (WriteFailures.Is(e))
        {
            throw new ActorDefinitionException(WriteFailures.Explain(e, _json, graph.Root, value, PathOf<T>(isState)));
        }

        if (isState || !IsAfterCommit) HotReload.OfProcess?.RequireUnchanged();
        if (graph.HasDateKeys && !_json.HasReferences && Doubts.HasLocalDate(written) && (isState || !IsAfterCommit)
            && ReadBack<T>(written, out var read) is null
            && MergedEntries.Find(graph, written, read, countsSkippedTimes: !IsAfterCommit) is { } merged)
            throw new ActorDefinitionException(
                $"A key in a {StoredName.Of(merged).Local} is a local time that would be read as another one: use UTC.");

        var isRestored = !isInDoubt && !graph.MayDiffer && !Doubts.AreIn(written)
            && !HasReference(written) && !(isState && Sharing.IsIn(graph, value));
        needsNoCopy = isRestored && graph.NeedsNoCopy;
        if (isRestored) return Intact(graph, written);
        var differences = new Differences(keepsIdentity: isState, hasOptionalFields);
        var why = ReadBack<T>(written, out var copy) ?? differences.Find(graph.Root, value, copy, PathOf<T>(isState));
        if (why is null && !differences.HasExcused) return Intact(graph, written);
        var isKept = why is null || (IsAfterCommit && !isState);
        if (!graph.HasOptionalFields || hasOptionalFields) return isKept ? written : throw new ActorDefinitionException(why!);
        try
        {
            return WriteChecked(value, purpose, out _, hasOptionalFields: true);
        }
        catch (ActorDefinitionException) when (why is null)
        {
            // Its hook rebuilds those fields.
            return written;
        }
    }

    private static byte[] Intact(TypeGraph graph, byte[] written)
    {
        if (graph.MayAlter) graph.Intact.Add(written, IntactValues.OwnShape);
        return written;
    }

    private static ValuePath PathOf<T>(bool isState) => ValuePath.Root(isState ? "State" : NameOf<T>());

    private static string NameOf<T>() => typeof(T).Name.Split('`')[0];

    /// <summary>A reference can't be read everywhere, for example not into a parameter of a constructor.</summary>
    private bool HasReference(ReadOnlySpan<byte> written) => _json!.HasReferences && written.IndexOf("\"$ref\""u8) >= 0;

    /// <returns>Why the value can't be read, as sentences; null if it can.</returns>
    private string? ReadBack<T>(byte[] written, out T? copy)
    {
        try
        {
            copy = ReadJson<T>(written, out _);
            return null;
        }
        catch (Exception e) when (e is not (OutOfMemoryException or ThreadInterruptedException))
        {
            var remedy = HasReference(written)
                ? "With ReferenceHandler.Preserve, give shared objects to setters, not to constructors."
                : e.InnerException is NotSupportedException
                    ? "Use another type, such as a list or a dictionary, or add a [JsonConverter]."
                    : "Its constructors and setters must accept every value that it can hold.";
            copy = default;
            return $"{NameOf<T>()} can be written as JSON, but not read: {(e.InnerException ?? e).Message} {remedy}";
        }
    }

    private T ReadJson<T>(ReadOnlySpan<byte> bytes, out ICollection<string>? unknown)
    {
        var options = bytes.Contains(KeyComparison.Tab) ? _json!.ReadingComparers : _json!.Reading;
        var outer = UnknownNames.Exchange(null);
        try
        {
            return JsonSerializer.Deserialize(bytes, options.GetTypeInfo<T>())!;
        }
        catch (Exception e) when (e is JsonException or NotSupportedException)
        {
            throw new FormatException($"The bytes are not a valid {typeof(T).Name}: {e.Message}", e);
        }
        finally
        {
            unknown = UnknownNames.Exchange(outer)?.Keys;
        }
    }

    private JsonTypeInfo<T> Contract<T>() => _json!.Writing.GetTypeInfo<T>();
}
