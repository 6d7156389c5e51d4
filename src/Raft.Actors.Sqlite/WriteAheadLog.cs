using System.Buffers.Binary;
using System.Globalization;

namespace Raft.Actors.Sqlite;

/// <summary>
/// Looks for damage in SQLite's write-ahead log before SQLite reads it. SQLite takes the first frame whose checksum is wrong for
/// the end of the log, and drops all transactions behind it (sqlite.org/fileformat2.html#the_write_ahead_log).
/// <para>
/// A power failure leaves such a frame, too, in the transaction that was being written. Only one can be: every commit is synced
/// before the next transaction begins. So a bad frame is damage if a later transaction than its own was committed.
/// </para>
/// </summary>
internal sealed class WriteAheadLog
{
    private const int HeaderBytes = 32;
    private const int FrameHeaderBytes = 24;
    private const uint LittleEndianMagic = 0x377f0682;

    /// <summary>The page size of every journal, for a log whose own header is not to be trusted.</summary>
    private const int UsualPageBytes = 4096;

    private readonly FileStream _file;
    private readonly bool _isHeaderWhole;
    private readonly bool _isBigEndian;
    private readonly byte[] _frame;

    /// <summary>The salts of the frames that belong to the log. Frames of earlier rounds through the file have others.</summary>
    private ulong _salts;

    /// <summary>The checksum as the header or the frame before says it.</summary>
    private ulong _checksum;

    private WriteAheadLog(FileStream file)
    {
        _file = file;
        Span<byte> header = stackalloc byte[HeaderBytes];
        file.ReadExactly(header);
        var magic = BinaryPrimitives.ReadUInt32BigEndian(header);
        _isBigEndian = magic == LittleEndianMagic + 1;
        _salts = BinaryPrimitives.ReadUInt64BigEndian(header[16..]);
        _checksum = BinaryPrimitives.ReadUInt64BigEndian(header[24..]);
        _isHeaderWhole = (_isBigEndian || magic == LittleEndianMagic) && Sum(seed: 0, header[..24]) == _checksum;
        if (!_isHeaderWhole) _isBigEndian = false;
        var page = _isHeaderWhole ? BinaryPrimitives.ReadInt32BigEndian(header[8..]) : UsualPageBytes;
        _frame = new byte[FrameHeaderBytes + page];
    }

    /// <summary>Returns where a log is damaged, as a sentence without a full stop; null if it is not.</summary>
    /// <param name="path">The path of the log, which need not exist.</param>
    /// <exception cref="IOException">The file can't be read.</exception>
    public static string? FindDamage(string path)
    {
        if (!File.Exists(path)) return null;
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, 1 << 16);
        return file.Length >= HeaderBytes ? new WriteAheadLog(file).FindDamage() : null;
    }

    private string? FindDamage()
    {
        long? damagedAt = _isHeaderWhole ? null : 0;
        var isOwnCommitBehind = !_isHeaderWhole;
        var dropped = 0;
        for (var at = _file.Position; _file.ReadAtLeast(_frame, _frame.Length, throwOnEndOfStream: false) == _frame.Length;
            at = _file.Position)
        {
            if (!_isHeaderWhole && at == HeaderBytes) _salts = Salts;
            var isWhole = IsWhole();
            if (damagedAt is null && !isWhole)
            {
                damagedAt = at;
                isOwnCommitBehind = Salts == _salts && IsCommit;
            }
            else if (damagedAt is not null && isWhole && IsCommit)
            {
                if (isOwnCommitBehind) dropped++;
                isOwnCommitBehind = true;
            }
        }

        return dropped == 0 ? null : string.Create(
            CultureInfo.InvariantCulture,
            $"{_file.Name} is damaged at byte {damagedAt}, and {dropped} or more committed transactions follow");
    }

    private ulong Salts => BinaryPrimitives.ReadUInt64BigEndian(_frame.AsSpan(8));

    /// <summary>Whether the frame is the last one of a transaction: it has the size of the database after it.</summary>
    private bool IsCommit => BinaryPrimitives.ReadInt32BigEndian(_frame.AsSpan(4)) != 0;

    /// <summary>Whether the frame belongs to the log, and its checksum continues the one before, right or wrong.</summary>
    private bool IsWhole()
    {
        var expected = Sum(Sum(_checksum, _frame.AsSpan(0, 8)), _frame.AsSpan(FrameHeaderBytes));
        _checksum = BinaryPrimitives.ReadUInt64BigEndian(_frame.AsSpan(16));
        return Salts == _salts && _checksum == expected;
    }

    /// <summary>Continues SQLite's checksum, two sums of 32 bits, over a multiple of eight bytes.</summary>
    private ulong Sum(ulong seed, ReadOnlySpan<byte> bytes)
    {
        var (first, second) = ((uint)(seed >> 32), (uint)seed);
        for (; bytes.Length > 0; bytes = bytes[8..])
        {
            first += Word(bytes) + second;
            second += Word(bytes[4..]) + first;
        }

        return ((ulong)first << 32) | second;
    }

    private uint Word(ReadOnlySpan<byte> bytes) =>
        _isBigEndian ? BinaryPrimitives.ReadUInt32BigEndian(bytes) : BinaryPrimitives.ReadUInt32LittleEndian(bytes);
}
