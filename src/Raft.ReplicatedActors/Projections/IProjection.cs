using System.Diagnostics.CodeAnalysis;

namespace Raft.ReplicatedActors.Projections;

/// <summary>
/// Keeps a copy of the states of a class of actors somewhere else, such as in a SQL table. It first gets all actors, and then the
/// newest state or the deletion of each that changes, at least once. One process of the service calls it, one call at a time, and
/// tries again after an exception. Register it with <c>Project</c>.
/// </summary>
/// <remarks>
/// A call that has timed out, or whose process has been replaced, can still arrive late. So keep the highest version of the whole
/// copy, and ignore a batch with a lower one. A version for each row is enough only if deleted rows keep theirs.
/// </remarks>
/// <typeparam name="TState">The type of the states.</typeparam>
public interface IProjection<TState>
{
    /// <summary>Whether the states come without the elements of their stored collections, as in <c>WithoutRows</c>.</summary>
    bool OmitsRows => false;

    /// <summary>Stores some changes.</summary>
    /// <param name="changes">At least one, and each of another actor.</param>
    /// <param name="version">Higher than that of every earlier call. A higher version never has an older state.</param>
    /// <param name="cancellationToken">Is cancelled after <c>HandlerTimeout</c>.</param>
    Task ApplyAsync(IReadOnlyList<StateChange<TState>> changes, long version, CancellationToken cancellationToken);

    /// <summary>
    /// Removes what was last stored with a lower version. This ends each pass over all actors, and stands for the deletions that
    /// are no longer known: after a restore, or a long outage.
    /// </summary>
    Task RemoveOlderAsync(long version, CancellationToken cancellationToken);

    /// <summary>
    /// Returns the highest version that the copy has got, or 0 if it has got none. If that is not what was delivered, because the
    /// copy was emptied or restored, a pass over all actors follows. It is asked before each batch.
    /// </summary>
    /// <returns>Null if the copy can't tell. After a restore, versions then rise only if the clock has not gone back.</returns>
    Task<long?> GetVersionAsync(CancellationToken cancellationToken);
}

/// <summary>The newest state of an actor, or its deletion.</summary>
/// <typeparam name="TState">The type of the state.</typeparam>
/// <param name="Name">The actor's name.</param>
/// <param name="State">The state; the default value if the actor is deleted.</param>
/// <param name="IsDeleted">Whether the actor does not exist any more. The copy may never have got it.</param>
public sealed record StateChange<TState>(
    string Name, TState? State, [property: MemberNotNullWhen(false, "State")] bool IsDeleted);
