using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.StateMachines;

/// <summary>A codec that writes JSON, and tells how.</summary>
internal interface IJsonCodec : IRaftCodec
{
    JsonTypeInfo ContractOf(Type type);

    /// <summary>Returns the bytes of a value.</summary>
    /// <param name="value">The value.</param>
    /// <param name="loss">Why it would not be read as it is, as sentences; null if it would.</param>
    ReadOnlyMemory<byte> WriteChecked<T>(T value, out string? loss);
}

/// <summary>What a value is read for.</summary>
internal enum ReadAs
{
    /// <summary>A command or query that has just arrived. It may be of a newer build.</summary>
    Request,

    /// <summary>A committed command, or a snapshot. A member that is not read is lost.</summary>
    Stored,

    /// <summary>A result, or a state whose reader keeps the members that it does not know.</summary>
    Extensible,
}

/// <summary>
/// Reads a value as it was written, or throws. JSON reads almost anything without an error, so the value is written again and
/// compared. Any other codec decides by itself what it can read. Thread-safe.
/// </summary>
/// <param name="plain">The program's codec.</param>
internal sealed class ExactCodec(IRaftCodec plain) : IRaftCodec
{
    /// <summary>Begins the text that stands for a result which JSON would alter. No JSON begins so.</summary>
    private const char Lost = '!';

    private ImmutableHashSet<Type> _inSnapshots = [];

    public IRaftCodec Plain => plain;

    /// <summary>Those of the build that wrote the snapshot which is being restored; null at other times.</summary>
    public JsonCodes? SnapshotCodes { get; set; }

    /// <summary>Returns the codes of a type, as <see cref="JsonCodes.Parse"/> reads them.</summary>
    public byte[] CodesOf(Type type) => JsonCodes.Describe(plain as IJsonCodec, [type]);

    /// <summary>The same for the types that this has written.</summary>
    public byte[] CodesOfSnapshots() => JsonCodes.Describe(plain as IJsonCodec, _inSnapshots);

    public void AddToSnapshots(Type type) => ImmutableInterlocked.Update(ref _inSnapshots, all => all.Add(type));

    /// <inheritdoc/>
    public void Write<T>(IBufferWriter<byte> bytes, T value)
    {
        AddToSnapshots(typeof(T));
        plain.Write(bytes, value);
    }

    /// <summary>Whoever declares a value as <see cref="object"/> expects a <c>JsonElement</c> in its place.</summary>
    /// <inheritdoc cref="IJsonCodec.WriteChecked" path="/param"/>
    public ReadOnlyMemory<byte> WriteChecked<T>(T value, out string? loss)
    {
        loss = null;
        return plain is IJsonCodec json && typeof(T) != typeof(object) ? json.WriteChecked(value, out loss) : plain.Write(value);
    }

    /// <summary>An exception would stop every replica, so a result that JSON would alter makes only its client throw.</summary>
    public ReadOnlyMemory<byte> WriteResult<T>(CommandContext context, T result)
    {
        var written = WriteChecked(result, out var loss);
        if (loss is null) return written;
        context.Compared = written;
        return Encoding.UTF8.GetBytes($"{Lost}The command was applied, but JSON would alter its result. {loss}");
    }

    /// <inheritdoc/>
    public T Read<T>(ReadOnlySequence<byte> bytes)
    {
        // What Apply reads out of a command must have the same outcome in every release.
        if (SnapshotCodes is null) return plain.Read<T>(bytes);
        AddToSnapshots(typeof(T));
        return Read<T>(bytes.IsSingleSegment ? bytes.First : bytes.ToArray(), ReadAs.Stored, SnapshotCodes);
    }

    /// <exception cref="FormatException">The value would be misread.</exception>
    public T Read<T>(ReadOnlyMemory<byte> bytes, ReadAs purpose, JsonCodes? writers = null)
    {
        if (purpose == ReadAs.Extensible && plain is IJsonCodec && bytes.Span is [(byte)Lost, .. var why])
            throw new FormatException(Encoding.UTF8.GetString(why));
        var value = plain.Read<T>(new ReadOnlySequence<byte>(bytes));
        Require(bytes, value, purpose, writers);
        return value;
    }

    /// <param name="bytes">The bytes.</param>
    /// <param name="value">What was read from them.</param>
    /// <param name="purpose">What for.</param>
    /// <param name="writers">The codes of the build that wrote them; null if they are not known.</param>
    /// <exception cref="FormatException">The value is misread.</exception>
    public void Require<T>(ReadOnlyMemory<byte> bytes, T value, ReadAs purpose, JsonCodes? writers = null)
    {
        if (plain is not IJsonCodec json) return;
        var (contract, written, codes) = (json.ContractOf(typeof(T)), plain.Write(value), writers ?? JsonCodes.Unknown);
        var looksAtCodes = codes.HaveChangedIn(contract) || (purpose == ReadAs.Request && JsonCodes.HasEnums(contract));
        if (!looksAtCodes && bytes.Span.SequenceEqual(written.Span)) return;
        var comparison = new JsonComparison(purpose, codes);
        var why = comparison.Find(contract, bytes, written);

        // An initializer such as Guid.NewGuid() would give each replica another value.
        if (why is null && comparison.HasNewData && new JsonComparison(ReadAs.Extensible, JsonCodes.Unknown)
            .Find(contract, written, plain.Write(plain.Read<T>(new ReadOnlySequence<byte>(bytes)))) is { } unsteady)
            why = $"it lacks a member whose initial value is not always the same, so {unsteady.Split(" (")[0]} (give that member "
                + "a constant initial value, and let the sender set it)";
        if (why is not null) throw new FormatException($"{JsonComparison.NameOf(typeof(T))} would be misread: {why}.");
    }
}
