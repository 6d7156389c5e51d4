using System.IO.Hashing;
using System.Text;
using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Shapes;

/// <summary>The shape of a state, message, event or effect, with the name under which such data is stored.</summary>
/// <param name="stored">What the log has of it. It never changes.</param>
internal sealed class NamedShape(StoredShape stored)
{
    private const int HashBits = 48;

    public StoredShape Stored => stored;

    public ulong Id => stored.Id;

    public int Version => VersionOf(Id);

    public Shape Shape => field ??= Shape.Parse(stored.Text);

    /// <summary>Null unless the shape is that of one of this program's types, and says anything about it.</summary>
    public WriteBack? WriteBack { get; private init; }

    /// <summary>Whether its values are acted on, so that none of their members may be ignored.</summary>
    public bool IsCall => IsActedOn(stored.Role);

    /// <summary>What has this shape, to begin a sentence.</summary>
    public string Subject => stored.Role switch
    {
        ShapeRole.State => $"The stored state of {stored.Kind}",
        ShapeRole.Message => $"The message {stored.Type} to {stored.Kind}",
        ShapeRole.Element => $"A stored element of {stored.Kind}",
        ShapeRole.Event => $"The stored event {stored.Type}",
        _ => $"The stored effect {stored.Type}",
    };

    /// <summary>Returns the version of a state. One that was written without a shape has version 1.</summary>
    public static int VersionOf(ulong id) => Math.Max(1, (int)(id >> HashBits));

    /// <param name="codec">The program's codec.</param>
    /// <param name="role">What the type is for.</param>
    /// <param name="kind">The kind of actors that has such data; empty for an event or an effect.</param>
    /// <param name="type">The type.</param>
    /// <param name="tuples">The names of the tuples in the type itself; null for none.</param>
    public static NamedShape Of(IRaftCodec codec, ShapeRole role, string kind, Type type, string?[]? tuples = null)
    {
        var (name, isState) = (StoredName.Of(type), role == ShapeRole.State);
        var stored = new StoredShape { Role = role, Kind = kind, IsStrict = true };
        var shape = ShapeBuilder.Of(codec, type, IsActedOn(role));
        stored.Text = (shape with { Tuples = tuples }).ToText();
        if (!isState) (stored.Type, stored.FullType) = (name.Short, name.Full);
        return new NamedShape(Of(stored, isState ? StateVersionAttribute.Of(type) : 1).Stored)
        {
            WriteBack = shape.Root == Shape.Any ? null : new(StateCodec.Of(codec), type, isReadOnce: role == ShapeRole.Message),
        };
    }

    /// <summary>Gives a shape its id.</summary>
    public static NamedShape Of(StoredShape stored, int version)
    {
        var hash = new XxHash3();
        hash.Append(Encoding.UTF8.GetBytes($"{(int)stored.Role}/{stored.Kind}/{stored.FullType}/"));
        hash.Append(stored.Text.Span);
        stored.Id = ((ulong)version << HashBits) | (hash.GetCurrentHashAsUInt64() >> (64 - HashBits));
        return new NamedShape(stored);
    }

    /// <summary>Returns the shape that a message has brought from another group; null if it has none.</summary>
    public static NamedShape? In(Call message) => message.Shape.IsEmpty ? null : new(new StoredShape
    {
        Id = message.ShapeId,
        Role = ShapeRole.Message,
        Kind = message.Kind,
        Type = message.Type,
        FullType = message.FullType,
        Text = message.Shape,
    });

    /// <summary>Returns the shape that came with a value, for which this one is the reader.</summary>
    public NamedShape WithText(ulong id, ByteString text) => new(new StoredShape(stored) { Id = id, Text = text });

    /// <summary>Whether another shape is for data of the same name, in a namespace that may have changed.</summary>
    public bool IsNamedLike(NamedShape other) =>
        (stored.Role, stored.Kind, stored.Type) == (other.Stored.Role, other.Stored.Kind, other.Stored.Type)
        && StoredName.LocalOf(stored.FullType) == StoredName.LocalOf(other.Stored.FullType);

    /// <summary>Returns the sentence for data of this shape that would be misread.</summary>
    /// <param name="why">A clause of a <see cref="Comparison"/>.</param>
    public string Misread(string why) =>
        $"{Subject} would be misread: {why}. " + (stored.Role is ShapeRole.State or ShapeRole.Element
        ? "Undo the change, or give the state a new [StateVersion] and a migration."
        : "Undo the change, and use a new type for the new form."
            + (stored.Role == ShapeRole.Message ? " A renamed parameter of a method keeps its name with [StoredName]." : ""));

    private static bool IsActedOn(ShapeRole role) => role is ShapeRole.Message or ShapeRole.Effect;
}
