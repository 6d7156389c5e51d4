namespace Raft.Actors.Membership;

/// <summary>Whether there can be other nodes than those that a process knows.</summary>
internal enum Discovery
{
    /// <summary>The process looks for no others.</summary>
    None,

    /// <summary>The process has seed nodes, and has not joined their Akka cluster yet.</summary>
    AskingSeeds,

    /// <summary>Others can turn up at any time.</summary>
    Open,
}
