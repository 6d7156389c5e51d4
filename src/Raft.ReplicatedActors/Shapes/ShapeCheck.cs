using System.IO.Hashing;
using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Shapes;

/// <summary>Checks values whose shape comes with them, instead of from the history of a group of actors. Thread-safe.</summary>
/// <param name="codec">The program's codec.</param>
/// <param name="type">The type that reads them.</param>
/// <param name="isCommand">Whether they are acted on, so that a member which the type lacks must not be ignored.</param>
/// <param name="tuples">The names of the tuples in the type itself; null for none.</param>
internal sealed class ShapeCheck(IRaftCodec codec, Type type, bool isCommand = false, string?[]? tuples = null)
{
    private readonly NamedShape _reader =
        NamedShape.Of(codec, isCommand ? ShapeRole.Message : ShapeRole.State, "", type, tuples);

    private readonly ShapeHistory _comparisons = new([]);

    /// <summary>The shape of the type, to be kept with the values that it writes.</summary>
    public ByteString Text => _reader.Stored.Text;

    /// <summary>A hash of <see cref="Text"/>.</summary>
    public ulong Id => field != 0 ? field : field = IdOf(Text);

    public static ulong IdOf(ByteString text) => XxHash3.HashToUInt64(text.Span);

    /// <summary>Returns why a value would be misread, as a clause that names the member; null if it is read as written.</summary>
    /// <param name="value">The value.</param>
    /// <param name="writer">The <see cref="Text"/> of the build that has written it; empty if that is not known.</param>
    public string? FindMisreading(ReadOnlyMemory<byte> value, ByteString writer)
    {
        var id = writer.IsEmpty ? 0 : writer == Text ? _reader.Id : IdOf(writer);
        return _comparisons.WhyMisread(_reader, value, id, writer);
    }
}
