namespace Raft.Actors.StateMachines;

/// <summary>
/// A state machine of the library that has gained commands since a release. It behaves as that release did until a leader, which
/// knows what the members can apply, marks a command with a newer version (docs/design/store.md). Except for
/// <see cref="Version"/>, the node calls the members on its own thread, so they must not look at the state.
/// </summary>
internal interface IVersionedStateMachine : IStateMachine
{
    /// <summary>The highest version with which an applied command was marked; 0 if none was.</summary>
    int Version { get; }

    /// <summary>The highest version that this release can apply.</summary>
    int LatestVersion { get; }

    /// <summary>Returns the version for a command, whose bytes may be invalid. It must be cheap.</summary>
    VersionWish WishOf(ReadOnlySpan<byte> command);

    /// <summary>Returns the same command, which first raises the version of the state.</summary>
    ReadOnlyMemory<byte> Mark(ReadOnlyMemory<byte> command, int version);
}

/// <summary>The version of a state machine that a command needs.</summary>
/// <param name="Version">The version; 0 if all releases apply the command alike.</param>
/// <param name="Feature">What needs it, as the plural subject of a sentence; null for version 0.</param>
internal readonly record struct VersionWish(int Version, string? Feature);
