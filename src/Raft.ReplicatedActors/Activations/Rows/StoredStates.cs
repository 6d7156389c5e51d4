using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Rows;

/// <summary>Runs the program's code on stored states without activating their actors, away from the turn.</summary>
internal static class StoredStates
{
    /// <param name="scheduler">Runs the code.</param>
    /// <param name="kind">The kind of the actors.</param>
    /// <param name="actors">The actors as they are now. Later commands don't change what is read.</param>
    /// <param name="read">Gets each with its position, and can use its rows.</param>
    /// <param name="then">
    /// On the turn: gets for each why it could not be read, or null; and null itself if a snapshot has replaced the rows.
    /// </param>
    public static void Read(
        HandlerScheduler scheduler, ActorKind kind, IEnumerable<ActorRecord> actors, Action<int, ActorRecord> read,
        Action<string?[]?> then)
    {
        ActorRecord[] opened = [.. actors.Select(scheduler.Rows.Views.Open)];
        scheduler.Host.Runner.Resume(() =>
        {
            string?[] problems = [.. opened.Select(ProblemOf)];
            scheduler.Turns.Post(() =>
                then(opened.Count(actor => scheduler.Rows.Views.Close(actor)) == opened.Length ? problems : null));
        });

        string? ProblemOf(ActorRecord actor, int position)
        {
            try
            {
                using var rows = RowScopes.Enter(new RowSession(scheduler, kind, actor, job: null));
                read(position, actor);
                return null;
            }
            catch (Exception e)
            {
                // The user's code may throw anything.
                return e is ActorFailedException or ActorDefinitionException
                    ? e.Message
                    : $"This build can't read its state ({e.GetType().Name}).";
            }
        }
    }
}
