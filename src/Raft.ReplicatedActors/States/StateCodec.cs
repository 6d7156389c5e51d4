using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.Actors.StateMachines;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// Writes and reads the states, messages, results and events of actors with the program's codec. If that is JSON, ordinary types
/// survive, unknown properties of states are kept, and a value that would be lost is refused. A <see cref="JsonRaftCodec"/> and
/// this one read each other's bytes.
/// </summary>
internal sealed class StateCodec : IStateCodec
{
    private readonly JsonContracts? _json;

    private StateCodec(IRaftCodec plain) =>
        (Plain, _json) = (plain, plain is JsonRaftCodec json ? JsonContracts.Of(json) : null);

    /// <summary>The program's codec.</summary>
    public IRaftCodec Plain { get; }

    /// <summary>What the writer puts in place of half a surrogate pair.</summary>
    private static ReadOnlySpan<byte> ReplacementCharacter => "\\uFFFD"u8;

    public static StateCodec Of(IRaftCodec codec) => codec as StateCodec ?? new StateCodec(codec);

    /// <inheritdoc/>
    /// <exception cref="ActorDefinitionException">The value would not be read as it was written.</exception>
    public void Write<T>(IBufferWriter<byte> bytes, T value)
    {
        if (_json is null)
        {
            Plain.Write(bytes, value);
            return;
        }

        var written = JsonOutput.Write(value, Contract<T>(), isState: false, out var warnings);
        if (warnings is not null) ReadBack(value, written, isState: false, warnings);
        bytes.Write(written);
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
        var written = WriteChecked(state);
        if (unknown is not UnknownMembers members) return written;
        var known = JsonOutput.Write(ReadJson<T>(members.Stored.Span, out _), Contract<T>(), isState: true, out _);
        return members.AddTo(written, known);
    }

    /// <summary>Whether no code can change a state that this codec has read.</summary>
    /// <param name="declared">The type as which it was read.</param>
    /// <param name="state">The state.</param>
    public bool IsImmutable(Type declared, object state) =>
        _json?.GraphOf(declared).IsImmutable == true || Immutability.IsDeep(state.GetType());

    /// <summary>Reading a state back costs more than writing it, so only one that may differ is read and compared.</summary>
    private byte[] WriteChecked<T>(T state)
    {
        var graph = _json!.GraphOf(typeof(T));
        byte[] written;
        Dictionary<SerializationWarning, int>? warnings;
        try
        {
            written = JsonOutput.Write(state, Contract<T>(), isState: true, out warnings);
        }
        catch (Exception e) when (WriteFailures.Is(e))
        {
            throw new ActorDefinitionException(WriteFailures.Explain(e, _json, graph.Root, state));
        }

        var mayDiffer = warnings is not null || graph.MayDiffer || written.AsSpan().IndexOf(ReplacementCharacter) >= 0
            || HasReference(written) || Sharing.IsIn(graph, state);
        if (mayDiffer && Differences.Find(graph.Root, state, ReadBack(state, written, isState: true, warnings)) is { } difference)
            throw new ActorDefinitionException(difference);
        return written;
    }

    /// <summary>A reference can't be read everywhere, for example not into a parameter of a constructor.</summary>
    private bool HasReference(ReadOnlySpan<byte> written) => _json!.HasReferences && written.IndexOf("\"$ref\""u8) >= 0;

    /// <summary>
    /// Returns the copy of a value. A warning is no loss yet: the property may be computed, or a constructor may restore it. So
    /// the copy of such a value is written again, and is sound if that raises the same warnings.
    /// </summary>
    private T ReadBack<T>(T value, byte[] written, bool isState, Dictionary<SerializationWarning, int>? warnings)
    {
        T copy;
        try
        {
            copy = ReadJson<T>(written, out _);
        }
        catch (Exception e) when (e is not (OutOfMemoryException or ThreadInterruptedException))
        {
            var remedy = warnings?.Keys.First().Why ?? (HasReference(written)
                ? "With ReferenceHandler.Preserve, give shared objects to setters, not to constructors."
                : "Its constructors and setters must accept every value that it can hold.");
            throw new ActorDefinitionException(
                $"{typeof(T).Name} can be written as JSON, but not read: {e.GetBaseException().Message} {remedy}");
        }

        if (warnings is null) return copy;
        var json = Contract<T>();
        JsonOutput.Write(copy, json, isState, out var again);
        foreach (var (warning, count) in warnings)
        {
            if ((again?.GetValueOrDefault(warning) ?? 0) < count)
                throw new ActorDefinitionException(
                    $"JSON does not keep {typeof(T).Name}{JsonOutput.PathOf(warning, value, json, isState)}. {warning.Why}");
        }

        return copy;
    }

    private T ReadJson<T>(ReadOnlySpan<byte> bytes, out ICollection<string>? unknown)
    {
        var options = bytes.Contains(KeyComparison.Tab) ? _json!.ReadingComparers : _json!.Reading;
        var outer = UnknownNames.Exchange(null);
        try
        {
            return JsonSerializer.Deserialize(bytes, (JsonTypeInfo<T>)options.GetTypeInfo(typeof(T)))!;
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

    private JsonTypeInfo<T> Contract<T>() => (JsonTypeInfo<T>)_json!.Writing.GetTypeInfo(typeof(T));
}
