using System.Buffers.Binary;
using Raft.Actors.Protocol;

namespace Raft.Actors.Sessions;

/// <summary>
/// The content of an entry that opens a session. If the disks of all nodes are set back to an earlier state, the log can contain
/// another session at the same index. The salt, a random number, distinguishes the two: without it, the client of the lost
/// session would take the other client's results for its own.
/// </summary>
/// <param name="Session">The session.</param>
/// <param name="Limits">The limits that apply from here on; null if the entry contains no valid ones.</param>
internal readonly record struct SessionOpening(SessionId Session, SessionLimits? Limits)
{
    /// <summary>The number of different salts.</summary>
    public const int Salts = 1 << SaltBits;

    /// <summary>Size of a salt in an entry, in bytes.</summary>
    public const int SaltSize = sizeof(int);

    /// <summary>With 20 bits for the salt, the indices of a log are unique up to 8 trillion entries.</summary>
    private const int SaltBits = 20;

    /// <summary>
    /// Each recovery of a cluster skips very many indexes, so a log can pass this one. Then the numbers begin again, and the
    /// salt tells a session from one that is trillions of entries older.
    /// </summary>
    private const long MaxNumber = long.MaxValue >> SaltBits;

    /// <summary>Reads an entry that opens a session, of either kind.</summary>
    public static SessionOpening Of(LogEntry entry)
    {
        if (entry.Kind == EntryKind.OpenSession || entry.Command.Length < SaltSize)
            return new(new SessionId(entry.Index.Value), SessionLimits.Decode(entry.Command));
        var salt = BinaryPrimitives.ReadInt32LittleEndian(entry.Command.Span) & (Salts - 1);
        var number = ((entry.Index.Value - 1) % MaxNumber) + 1;
        return new(new SessionId((number << SaltBits) | (long)salt), SessionLimits.Decode(entry.Command[SaltSize..]));
    }

    /// <summary>Returns the command of an entry of kind <see cref="EntryKind.OpenSaltedSession"/>.</summary>
    /// <param name="salt">A random number below <see cref="Salts"/>.</param>
    /// <param name="limits">The encoded limits.</param>
    public static ReadOnlyMemory<byte> Encode(int salt, ReadOnlyMemory<byte> limits)
    {
        var command = new byte[SaltSize + limits.Length];
        BinaryPrimitives.WriteInt32LittleEndian(command, salt);
        limits.CopyTo(command.AsMemory(SaltSize));
        return command;
    }
}
