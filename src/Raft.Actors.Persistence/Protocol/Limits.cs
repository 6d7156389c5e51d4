namespace Raft.Actors.Persistence.Protocol;

/// <summary>Sizes in bytes. Commands and answers stay below <see cref="Command"/>.</summary>
internal static class Limits
{
    /// <summary>What <c>raft.max-command-bytes</c> must allow.</summary>
    public const int Command = 320 * 1024;

    /// <summary>A larger payload goes in parts of this size. A batch or a page ends with the item that reaches it.</summary>
    public const int Part = 128 * 1024;

    /// <summary>Persistence id, manifests and tags of one event or snapshot.</summary>
    public const int Metadata = 16 * 1024;

    /// <summary>The events of one atomic write, without the payloads that go in parts.</summary>
    public const int AtomicWrite = 16 * 1024 * 1024;

    /// <summary>One serialized event or snapshot.</summary>
    public const int Payload = 256 * 1024 * 1024;

    private const int RowOverhead = 48;

    /// <summary>Returns the bytes with which a row counts towards the quota.</summary>
    public static long SizeOfRow(string owner, int body) => RowOverhead + (2 * owner.Length) + body;
}
