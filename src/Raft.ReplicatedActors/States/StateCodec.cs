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

    public static StateCodec Of(IRaftCodec codec) => codec as StateCodec ?? new StateCodec(codec);

    /// <inheritdoc/>
    /// <exception cref="ActorDefinitionException">The value would not be read as it was written.</exception>
    public void Write<T>(IBufferWriter<byte> bytes, T value)
    {
        if (_json is null) Plain.Write(bytes, value);
        else bytes.Write(WriteChecked(value, isState: false));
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
        byte[] written;
        try
        {
            written = WriteChecked(state, isState: true);
        }
        catch (Exception e) when (e is JsonException or NotSupportedException)
        {
            var remedy = e.Message.Contains("polymorphic", StringComparison.Ordinal) ? " Add a [JsonDerivedType] for it." : "";
            throw new ActorDefinitionException($"{typeof(T).Name} can't be written as JSON: {e.Message}{remedy}");
        }

        if (unknown is not UnknownMembers members) return written;
        var known = JsonOutput.Write(ReadJson<T>(members.Stored.Span, out _), Contract<T>(), isState: true, out _);
        return members.AddTo(written, known);
    }

    /// <summary>
    /// A doubt is no loss yet: the property may be computed, or a constructor may restore it. So a doubtful value is read and
    /// written again, and is sound if that raises the same doubts.
    /// </summary>
    private byte[] WriteChecked<T>(T value, bool isState)
    {
        var json = Contract<T>();
        var written = JsonOutput.Write(value, json, isState, out var doubts);
        if (doubts is null) return written;
        T copy;
        try
        {
            copy = ReadJson<T>(written, out _);
        }
        catch (Exception e) when (e is FormatException or ArgumentException or InvalidOperationException)
        {
            throw new ActorDefinitionException(
                $"{typeof(T).Name} can be written as JSON, but not read: {e.GetBaseException().Message} "
                + doubts.Keys.First().Why);
        }

        JsonOutput.Write(copy, json, isState, out var again);
        foreach (var (doubt, count) in doubts)
        {
            if ((again?.GetValueOrDefault(doubt) ?? 0) < count)
                throw new ActorDefinitionException(
                    $"JSON does not keep {typeof(T).Name}{JsonOutput.PathOf(doubt, value, json, isState)}. {doubt.Why}");
        }

        return written;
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
