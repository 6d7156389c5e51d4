namespace Raft.Actors.Configuration;

// The settings that guard the group against its state machine.
public sealed partial class RaftSettings
{
    /// <summary>
    /// Time after which a command or query that has not returned makes the node not live; zero turns it off.
    /// </summary>
    [Duration("raft.apply-timeout", CanBeOff = true)]
    public TimeSpan ApplyTimeout { get; private init; }

    /// <summary>
    /// An existing folder in which the node notes the command that it is applying, to name one that ends the process. If it is
    /// empty, that is the folder of <c>WithSqliteJournal</c> or <c>WithPostgresJournal</c>; other journals have none.
    /// </summary>
    [Folder("raft.apply-marker-folder")]
    public string ApplyMarkerFolder { get; private set; } = "";

    /// <summary>
    /// Commands that the state machine does not get, such as <c>1234-9f3a61c2</c>, separated by commas. Name only those that stop
    /// every node, and the same on all nodes.
    /// </summary>
    [Commands("raft.skip-commands")]
    public string SkipCommands { get; private init; } = "";

    /// <summary>
    /// Only nodes with the same number compare their results and states; 0 turns that off. Raise it with a program that writes
    /// other bytes for the same commands.
    /// </summary>
    [Count("raft.comparison-version", Min = 0)]
    public int ComparisonVersion { get; private init; }

    /// <summary>
    /// Log time between two comparisons of the whole state, if that is typed or canonical; zero turns them off. The same on
    /// all nodes.
    /// </summary>
    [Duration("raft.state-check-interval", CanBeOff = true)]
    public TimeSpan StateCheckInterval { get; private init; }

    /// <summary>Returns the same settings with the folder of the journal, if it has one and no other is set.</summary>
    internal RaftSettings WithMarkerIn(string? folder)
    {
        var copy = (RaftSettings)MemberwiseClone();
        if (ApplyMarkerFolder.Length == 0) copy.ApplyMarkerFolder = folder ?? "";
        return copy;
    }
}
