namespace Raft.Actors.Sql;

/// <summary>
/// The records of a data folder about its journal. The file <c>journal-state</c> is durable before anything depends on it:
/// whether the node runs or was shut down cleanly, and what the journal lost. The other one is the <see cref="ReachedMark"/>.
/// </summary>
internal sealed class JournalMarks : IDisposable
{
    private const string StateFile = "journal-state";
    private const string Running = "running";
    private const string Ended = "ended in order";
    private const string Lost = "lost: ";

    private readonly string _stateFile;
    private readonly ReachedMark _reached;

    private JournalMarks(string folder)
    {
        _stateFile = Path.Combine(folder, StateFile);
        _reached = new ReachedMark(folder);
    }

    /// <summary>Whether the folder has had a journal.</summary>
    public bool Exist { get; private set; }

    /// <summary>Whether the node was not shut down cleanly: it was killed, or the power failed.</summary>
    public bool EndedAbruptly { get; private set; }

    /// <summary>What the journal lost, until it has an event that was written after the loss; null for nothing.</summary>
    public string? Loss { get; private set; }

    /// <summary>The number of an event that the journal had on disk; 0 if none is known.</summary>
    public long Reached => _reached.Read();

    /// <summary>Reads the marks of a folder.</summary>
    /// <exception cref="IOException">The files can't be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The files can't be read.</exception>
    public static JournalMarks Read(string folder)
    {
        var marks = new JournalMarks(folder);
        marks.ReadState();
        return marks;
    }

    /// <summary>Records that the node runs. The record is durable when the method returns.</summary>
    /// <param name="loss">What the journal lost; null for nothing.</param>
    /// <exception cref="IOException">The file can't be written.</exception>
    public void WriteRunning(string? loss) => Write(Running, loss);

    /// <summary>
    /// Records that the node was shut down cleanly and the database file is complete. Durable when the method returns.
    /// </summary>
    /// <exception cref="IOException">The file can't be written.</exception>
    public void WriteEnded()
    {
        _reached.Sync();
        Write(Ended, Loss);
    }

    /// <summary>Records up to which event the journal is durable.</summary>
    public void WriteReached(long sequenceNr) => _reached.Write(sequenceNr);

    public void Dispose() => _reached.Dispose();

    private void Write(string state, string? loss)
    {
        FileSync.Replace(_stateFile, state + "\n" + (loss is null ? "" : Lost + loss + "\n"));
        Loss = loss;
    }

    /// <summary>A damaged file does not prove a clean shutdown.</summary>
    private void ReadState()
    {
        var lines = Lines(_stateFile);
        Exist = lines is not null;
        EndedAbruptly = lines is not (null or [Ended, ..]);
        Loss = lines?.FirstOrDefault(l => l.StartsWith(Lost, StringComparison.Ordinal))?[Lost.Length..];
    }

    private static string[]? Lines(string file) => File.Exists(file) ? File.ReadAllLines(file) : null;
}
