using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;

namespace Raft.Actors.Backups;

/// <summary>
/// The format of a backup: eight letters, the length of the header in four bytes, little-endian, the header, and what it
/// describes. In that of one group, the header is a <see cref="SnapshotBytes"/> without bytes, with the length and the hash of
/// the snapshot that follows. In that of a service, it is a CRC-32 and a line for each group, whose backups follow. The
/// first line ends with the stored groups that were left out.
/// </summary>
internal static class BackupFormat
{
    private const int MaxHeaderBytes = 64 * 1024;
    private const int MaxListBytes = 16 * 1024 * 1024;
    private const string HeaderManifest = "SB";
    private const string LeftOutWord = "left-out=";
    private const string Unreadable = "The backup is damaged: its header can't be read.";

    private static readonly byte[] OfGroup = "raftsnap"u8.ToArray();
    private static readonly byte[] OfService = "raftgrps"u8.ToArray();

    /// <summary>Returns the bytes before those of the snapshot.</summary>
    public static ReadOnlyMemory<byte> Begin(SnapshotBytes snapshot) =>
        Frame(OfGroup, RaftCodec.ToProto(snapshot with { Bytes = default }).ToByteArray());

    /// <summary>Returns the bytes before the backups of these groups.</summary>
    public static ReadOnlyMemory<byte> Begin(IEnumerable<GroupJournal> groups, IReadOnlyList<GroupId> leftOut)
    {
        string[] lines = [.. groups.Select(group => $"{group.Group} {group.JournalCluster}")];
        lines[0] += string.Concat(leftOut.Select(group => $" {LeftOutWord}{group}"));
        var list = Encoding.UTF8.GetBytes(string.Join('\n', lines));
        return Frame(OfService, [.. Crc32.Hash(list), .. list]);
    }

    public static ulong HashOf(SnapshotBytes header) => XxHash3.HashToUInt64(Begin(header).Span);

    /// <summary>Returns whether a stream that can seek has the backup of a service next, and leaves it where it is.</summary>
    public static bool IsOfService(Stream backup)
    {
        Span<byte> letters = stackalloc byte[OfService.Length];
        var read = backup.ReadAtLeast(letters, letters.Length, throwOnEndOfStream: false);
        backup.Seek(-read, SeekOrigin.Current);
        return letters[..read].SequenceEqual(OfService);
    }

    /// <summary>Reads the header. The bytes of the snapshot follow.</summary>
    /// <exception cref="InvalidDataException">The stream is not a backup of one group.</exception>
    public static async Task<SnapshotBytes> ReadHeaderAsync(Stream backup, CancellationToken cancellationToken)
    {
        var header = await ReadFrameAsync(backup, OfGroup, MaxHeaderBytes, cancellationToken).ConfigureAwait(false);
        try
        {
            return (SnapshotBytes)RaftCodec.Decode(header, HeaderManifest);
        }
        catch (FormatException e)
        {
            throw new InvalidDataException(Unreadable, e);
        }
    }

    /// <summary>Reads the groups of a service. Their backups follow.</summary>
    /// <exception cref="InvalidDataException">The stream is not a backup of a service.</exception>
    public static async Task<(GroupJournal[] Groups, GroupId[] LeftOut)> ReadGroupsAsync(
        Stream backup, CancellationToken cancellationToken)
    {
        var header = await ReadFrameAsync(backup, OfService, MaxListBytes, cancellationToken).ConfigureAwait(false);
        if (header.Length < sizeof(uint) || !header.AsSpan().StartsWith(Crc32.Hash(header.AsSpan(sizeof(uint)))))
            throw new InvalidDataException(Unreadable);
        var lines = Encoding.UTF8.GetString(header.AsSpan(sizeof(uint))).Split('\n');
        GroupJournal[] groups = [.. lines.Select(GroupOf)];
        string[] leftOut = [.. lines[0].Split(' ').Where(word => word.StartsWith(LeftOutWord, StringComparison.Ordinal))
            .Select(word => word[LeftOutWord.Length..])];
        string[] all = [.. groups.Select(group => group.Group.Value), .. leftOut];
        return all.Distinct().Count(name => NameRule.IsValid(name)) == all.Length
            ? (groups, [.. leftOut.Select(name => new GroupId(name))])
            : throw new InvalidDataException(Unreadable);
    }

    /// <summary>A later version may add words to a line.</summary>
    private static GroupJournal GroupOf(string line) =>
        line.Split(' ') is [var group, var cluster, ..] && NameRule.IsValid(group) && (cluster is "" || NameRule.IsValid(cluster))
            ? new GroupJournal(new GroupId(group), cluster is "" ? null : new ClusterId(cluster))
            : throw new InvalidDataException(Unreadable);

    private static byte[] Frame(byte[] letters, byte[] header)
    {
        var length = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(length, header.Length);
        return [.. letters, .. length, .. header];
    }

    private static async Task<byte[]> ReadFrameAsync(
        Stream backup, byte[] letters, int maxBytes, CancellationToken cancellationToken)
    {
        try
        {
            var start = new byte[letters.Length + sizeof(int)];
            await backup.ReadExactlyAsync(start, cancellationToken).ConfigureAwait(false);
            var length = BinaryPrimitives.ReadInt32LittleEndian(start.AsSpan(letters.Length));
            if (!start.AsSpan().StartsWith(letters) || length < 0 || length > maxBytes)
                throw new InvalidDataException(WhatElse(start, letters));
            var header = new byte[length];
            await backup.ReadExactlyAsync(header, cancellationToken).ConfigureAwait(false);
            return header;
        }
        catch (EndOfStreamException e)
        {
            throw new InvalidDataException(Unreadable, e);
        }
    }

    private static string WhatElse(ReadOnlySpan<byte> start, byte[] expected) =>
        expected == OfGroup && start.StartsWith(OfService) ? "It is the backup of all groups of a service, not of one group."
        : expected == OfService && start.StartsWith(OfGroup) ? "It is the backup of one group, and does not say of which."
        : "It is not a Raft.Akka backup.";
}

/// <summary>What names a group's journals, besides the nodes.</summary>
/// <param name="Group">The group.</param>
/// <param name="JournalCluster">Its <c>raft.journal-cluster</c>; null for none.</param>
internal sealed record GroupJournal(GroupId Group, ClusterId? JournalCluster);
