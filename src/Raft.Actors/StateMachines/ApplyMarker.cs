using System.IO.Hashing;
using System.IO.MemoryMappedFiles;
using System.Runtime.InteropServices;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.StateMachines;

/// <summary>
/// A small mapped file that names the command being applied. A store to it costs no system call and no sync, and the operating
/// system keeps it when the process aborts, as after a stack overflow. A power cut may leave an older value, so it is only a
/// hint.
/// </summary>
internal sealed class ApplyMarker : IDisposable
{
    // Offsets of the command being applied, of the one within which a process last ended, of how many did, and of the results
    // with their checksum.
    private const int Applying = 0;
    private const int Suspected = 16;
    private const int Endings = 32;
    private const int Applied = 48;
    private const int Checksum = 80;
    private const int Bytes = 88;

    private readonly string _path;
    private readonly MemoryMappedViewAccessor _view;
    private CommandId _suspect;
    private bool _isDisposed;

    /// <exception cref="IOException">The file can't be used.</exception>
    /// <exception cref="UnauthorizedAccessException">The file can't be used.</exception>
    public ApplyMarker(string path)
    {
        (_path, _view) = (path, Map(path));
        _suspect = Read(Suspected);
        if (Read(Applying) is not { Index.Value: > 0 } interrupted) return;
        var endings = interrupted == _suspect ? Math.Clamp(_view.ReadInt32(Endings), 0, int.MaxValue - 1) + 1 : 1;
        Interrupted = (_suspect = interrupted, endings);
        Write(Suspected, interrupted);
        _view.Write(Endings, endings);
        _view.Write(Applying, 0L);
    }

    /// <summary>The command within which the previous process ended, and how many in a row did; null if none.</summary>
    public (CommandId Command, int Times)? Interrupted { get; }

    /// <summary>How far a typed state machine has got; null if that is not known.</summary>
    public AppliedResults? Results
    {
        get
        {
            _view.Read(Applied, out AppliedResults results);
            return _view.ReadUInt64(Checksum) == ChecksumOf(results) ? results : null;
        }

        set
        {
            var results = value.GetValueOrDefault();
            _view.Write(Applied, ref results);
            _view.Write(Checksum, value is null ? 0 : ChecksumOf(results));
        }
    }

    public void Enter(CommandId command) => Write(Applying, command);

    /// <summary>The state machine has returned from the command.</summary>
    public void Leave(LogIndex index)
    {
        _view.Write(Applying, 0L);

        // A later command clears a suspect that was skipped.
        if (_suspect != default && index >= _suspect.Index) Write(Suspected, _suspect = default);
    }

    /// <summary>The process outlives the state machine. The file remains only for its suspect and its results.</summary>
    public void Dispose()
    {
        if (_isDisposed) return;
        _isDisposed = true;
        _view.Write(Applying, 0L);
        var isNeeded = _suspect != default || Results is not null;
        _view.Dispose();
        // A file that names no command does no harm.
        if (!isNeeded) BestEffort.OnDisk(() => File.Delete(_path));
    }

    private static ulong ChecksumOf(AppliedResults results) =>
        XxHash3.HashToUInt64(MemoryMarshal.AsBytes(new ReadOnlySpan<AppliedResults>(in results)));

    private static MemoryMappedViewAccessor Map(string path)
    {
        using var file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0);

        // A store to a hole in the file would abort the process on a full disk; a write only fails.
        if (file.Length < Bytes) file.Write(new byte[Bytes]);
        using var map = MemoryMappedFile.CreateFromFile(
            file, mapName: null, capacity: 0, MemoryMappedFileAccess.ReadWrite, HandleInheritability.None, leaveOpen: true);
        return map.CreateViewAccessor(0, Bytes);
    }

    private CommandId Read(int offset) => new(new LogIndex(_view.ReadInt64(offset)), _view.ReadUInt32(offset + sizeof(long)));

    private void Write(int offset, CommandId command)
    {
        _view.Write(offset + sizeof(long), command.Checksum);
        _view.Write(offset, command.Index.Value);
    }
}

/// <summary>The results of a replica up to an entry.</summary>
/// <param name="Index">The entry.</param>
/// <param name="Ticks">Its log time, which tells it from an entry of another log.</param>
/// <param name="Basis">A hash of what two hashes must share to be compared: version, origin and skipped commands.</param>
/// <param name="Hash">See <see cref="Fingerprint.Results"/>.</param>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct AppliedResults(LogIndex Index, long Ticks, ulong Basis, ulong Hash);
