using System.Buffers.Binary;
using System.IO.Hashing;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Signing;

namespace Raft.Actors.Backups;

/// <summary>
/// A copy of a node's newest snapshot: the state of the group after one entry of its log, with the clients' sessions. It can
/// start a new cluster (<see cref="RestoreAsync"/>). It must never replace the data of a single node.
/// </summary>
public sealed class RaftBackup
{
    private const int BufferBytes = 256 * 1024;

    private readonly SnapshotBytes _first;
    private readonly ReadOnlyMemory<byte> _header;
    private readonly Func<ReadSnapshot, CancellationToken, Task<SnapshotBytes>> _read;

    private RaftBackup(SnapshotBytes first, Func<ReadSnapshot, CancellationToken, Task<SnapshotBytes>> read) =>
        (_first, _header, _read) = (first, BackupFormat.Begin(first), read);

    /// <summary>The cluster.</summary>
    public ClusterId Cluster => _first.Cluster;

    /// <summary>The node whose snapshot it is.</summary>
    public NodeId Node => _first.NodeId;

    /// <summary>Index of the last log entry whose effect the backup contains.</summary>
    public LogIndex Index => _first.Last.Index;

    /// <summary>Size of the backup in bytes.</summary>
    public long Length => _header.Length + _first.Length;

    internal ulong HeaderHash => BackupFormat.HashOf(_first);

    /// <summary>
    /// Writes the backup. The node keeps the snapshot meanwhile, and releases it after a pause of 30 s. This fails with the same
    /// exceptions as opening the backup.
    /// </summary>
    /// <param name="destination">Receives <see cref="Length"/> bytes.</param>
    /// <param name="cancellationToken">Stops writing.</param>
    /// <exception cref="IOException">The node has restarted meanwhile, and has the snapshot in another form.</exception>
    public async Task CopyToAsync(Stream destination, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(destination);
        await foreach (var part in ReadPartsAsync(cancellationToken).ConfigureAwait(false))
            await destination.WriteAsync(part, cancellationToken).ConfigureAwait(false);
    }

    internal async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadPartsAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        yield return _header;
        var part = _first;
        for (var written = 0L; written < _first.Length;)
        {
            yield return part.Bytes;
            written += part.Bytes.Length;
            if (written < _first.Length)
                part = await _read(new ReadSnapshot(Index, written), cancellationToken).ConfigureAwait(false);
            if (!_first.IsContinuedBy(part))
                throw new IOException($"{Node} has replaced the snapshot of entry {Index}. Start the backup again.");
        }
    }

    /// <summary>Reads a whole backup and compares it with the hash that it contains.</summary>
    /// <param name="backup">The backup, from its first byte on.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>Index of the last log entry whose effect the backup contains.</returns>
    /// <exception cref="InvalidDataException">The stream is not a backup, or it is damaged or incomplete.</exception>
    public static async Task<LogIndex> VerifyAsync(Stream backup, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(backup);
        return (await ReadAsync(backup, keys: null, cancellationToken).ConfigureAwait(false)).Header.Last.Index;
    }

    /// <summary>Reads a whole backup and compares it with its hash, and with its signature if there are keys.</summary>
    /// <returns>Its header, and where its snapshot begins in a stream that can seek.</returns>
    /// <exception cref="InvalidDataException">The stream is not a backup, or not the one that a node has signed.</exception>
    internal static async Task<(SnapshotBytes Header, long Position)> ReadAsync(
        Stream backup, INodeKeys? keys, CancellationToken cancellationToken)
    {
        var header = await BackupFormat.ReadHeaderAsync(backup, cancellationToken).ConfigureAwait(false);
        var position = backup.CanSeek ? backup.Position : 0;
        (header, var state) =
            await ReadBytesAsync(backup, header, _ => Task.CompletedTask, cancellationToken).ConfigureAwait(false);
        if (keys is not null) RequireSignature(header, state, keys);
        return (header, position);
    }

    /// <summary>
    /// Writes a backup to the empty journal of a node, which becomes the only voter of a cluster of its own. Start the node
    /// afterwards with <see cref="RaftSettings.Recovery"/>, which gives the cluster an id that was never used and names the other
    /// members. If this method throws, the journal is unusable and must be deleted.
    /// </summary>
    /// <param name="system">An ActorSystem whose journal is the node's. It runs no node of the group.</param>
    /// <param name="settings">The settings of the node.</param>
    /// <param name="backup">The backup, from its first byte on.</param>
    /// <param name="cancellationToken">Stops writing.</param>
    /// <exception cref="InvalidDataException">The stream is not a backup, or it is damaged or incomplete.</exception>
    /// <exception cref="IOException">The journal is not empty, or it failed.</exception>
    public static async Task RestoreAsync(
        ActorSystem system, RaftSettings settings, Stream backup, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(settings);
        ArgumentNullException.ThrowIfNull(backup);
        settings = LogKeys.Of(system).AddTo(settings);
        var header = await BackupFormat.ReadHeaderAsync(backup, cancellationToken).ConfigureAwait(false);
        var import = new JournalImport(system, settings, header);
        await using (import.ConfigureAwait(false))
        {
            var state = await import.WriteAsync(backup, cancellationToken).ConfigureAwait(false);
            if (settings.Keys is { } keys) RequireSignature(header, state, keys);
            await import.CompleteAsync(state, recovery: null, isAlone: true, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Makes the node keep the snapshot for a while longer, unless all of it is here already.</summary>
    internal Task KeepAsync(CancellationToken cancellationToken) => _first.Bytes.Length == _first.Length
        ? Task.CompletedTask
        : _read(new ReadSnapshot(Index, _first.Bytes.Length - 1), cancellationToken);

    /// <summary>Begins to read the newest snapshot of a node.</summary>
    internal static async Task<RaftBackup> OpenAsync(
        Func<ReadSnapshot, CancellationToken, Task<SnapshotBytes>> read, CancellationToken cancellationToken) =>
        new(await read(new ReadSnapshot(LogIndex.Zero, Offset: 0), cancellationToken).ConfigureAwait(false), read);

    internal static void RequireSignature(SnapshotBytes header, Digest state, INodeKeys keys)
    {
        if (LogAuthenticator.ProblemOf(header.Signature, header.Last, state, keys) is { } problem)
            throw new InvalidDataException($"The backup fails verification: {problem}. See docs/signed-log.md.");
    }

    /// <returns>The header with the length and the hash of the snapshot itself, and the snapshot's SHA-256.</returns>
    internal static async Task<(SnapshotBytes Header, Digest State)> ReadBytesAsync(
        Stream backup, SnapshotBytes header, Func<ReadOnlyMemory<byte>, Task> handle, CancellationToken cancellationToken)
    {
        var hash = new XxHash128();
        using var digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var (left, after) = (header.Length, header.EndsWithHash() ? SnapshotBytes.HashBytes : 0);
        async Task<byte[]> ReadNextAsync(long bytes)
        {
            var buffer = new byte[bytes];
            var read = await backup.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken)
                .ConfigureAwait(false);
            left -= read;
            return read == bytes
                ? buffer
                : throw new InvalidDataException($"The backup is incomplete: {left} bytes are missing.");
        }

        while (left > after)
        {
            var buffer = await ReadNextAsync(Math.Min(left - after, BufferBytes)).ConfigureAwait(false);
            hash.Append(buffer);
            digest.AppendData(buffer);
            await handle(buffer).ConfigureAwait(false);
        }

        if (after > 0)
        {
            var late = BinaryPrimitives.ReadUInt128LittleEndian(await ReadNextAsync(after).ConfigureAwait(false));
            header = header with { Length = header.Length - after, Hash = late };
        }

        if (hash.GetCurrentHashAsUInt128() != header.Hash)
            throw new InvalidDataException("The backup is damaged: its bytes do not match their hash.");
        return (header, Digest.Read(digest.GetCurrentHash()));
    }
}
