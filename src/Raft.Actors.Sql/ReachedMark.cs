using System.Globalization;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Raft.Actors.Storage;

namespace Raft.Actors.Sql;

/// <summary>
/// The number of events that the journal has stored, for all groups together, in the file <c>journal-reached</c> beside it. The
/// journal writes it after every commit. It is not synced: after a power failure the number may be too low, but never too high.
/// </summary>
internal sealed class ReachedMark : IDisposable
{
    private const int NumberLength = 20;

    private readonly string _path;
    private readonly SafeFileHandle _file;

    /// <param name="folder">The folder of the journal.</param>
    /// <exception cref="IOException">The file can't be opened.</exception>
    /// <exception cref="UnauthorizedAccessException">The file can't be opened.</exception>
    public ReachedMark(string folder)
    {
        _path = Path.Combine(folder, "journal-reached");
        _file = File.OpenHandle(_path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
    }

    /// <summary>Returns what a journal has lost, as a clause; null if it is as long as it was.</summary>
    public static string? Short(long highest, long reached) => highest >= reached
        ? null
        : string.Create(CultureInfo.InvariantCulture, $"the journal ends with event {highest}, but it once had event {reached}");

    /// <summary>Reads the number; 0 if none is known.</summary>
    /// <exception cref="IOException">The file can't be read.</exception>
    public long Read()
    {
        Span<byte> text = stackalloc byte[NumberLength];
        var length = RandomAccess.Read(_file, text, fileOffset: 0);
        return long.TryParse(text[..length], NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
    }

    /// <summary>
    /// Writes the number, in place and with a fixed length, so that a reader never sees half of it. If that fails, the number is
    /// too low.
    /// </summary>
    public void Write(long events)
    {
        var text = events.ToString($"D{NumberLength}", CultureInfo.InvariantCulture) + "\n";
        try
        {
            RandomAccess.Write(_file, Encoding.ASCII.GetBytes(text), fileOffset: 0);
        }
        catch (IOException)
        {
            // The event is on disk all the same.
        }
    }

    /// <summary>Syncs the number to disk.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public void Sync() => FileSync.Flush(_file, _path);

    public void Dispose() => _file.Dispose();
}
