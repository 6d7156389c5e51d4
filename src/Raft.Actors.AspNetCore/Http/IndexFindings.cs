using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Clients;
using Raft.Actors.Doctor;
using Raft.Actors.Formatting;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The doctor's findings about indexes. Advice gets pasted into shells, so its commands name no kind.</summary>
/// <param name="check">Compares the indexes of a kind with the states of at most some actors.</param>
internal sealed class IndexFindings(Func<string, long, CancellationToken, Task<IndexCheck>> check)
{
    private const int MaxActors = 1000;
    private const string CheckAll = "raft kinds KIND --check compares all.";

    private static readonly Topic Indexes = new("indexes");

    /// <summary>How long the comparisons may take together.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Reports the indexes that can't be searched yet.</summary>
    public static IEnumerable<Finding> OfBuilds(KindOverview kind) =>
        from index in kind.Indexes
        where !IndexAnswer.IsComplete(index, kind)
        select index.Problem is { } problem
            ? Indexes.Problem(
                $"The index {kind.Name}.{index.Name} is blocked, so searches by it fail. {problem}",
                "The states are intact. Remove that cause, usually by a deploy; the leader tries again each minute.")
            : Indexes.Note(
                $"The index {kind.Name}.{index.Name} is being built: it has {Readable.Number(index.Actors)} of "
                + $"{Readable.Count(kind.Actors, "actor")}.",
                "Searches by it wait until it is complete. raft kinds shows the progress.");

    /// <summary>Compares the complete indexes, unless a group can't take part, which is a finding of its own.</summary>
    public async Task<Finding[]> CompareAsync(ActorsOverview overview, CancellationToken cancellationToken)
    {
        if (overview.SilentGroups.Count + overview.AwaitingUpgrade.Count > 0) return [];
        var kinds = overview.Kinds.Where(kind => kind.Indexes.Count > 0 && !OfBuilds(kind).Any());
        return await Task.WhenAll(kinds.Select(kind => CompareAsync(kind, cancellationToken))).ConfigureAwait(false);
    }

    private static Finding Of(KindOverview kind, IndexCheck done)
    {
        var all = Readable.Count(done.IsComplete ? done.Actors : Math.Max(done.Actors, kind.Actors), "actor");
        var compared = $"{Readable.Number(done.Actors)} of {all} compared";
        return done.Problems is [var first, ..]
            ? Indexes.Problem(
                $"The indexes of {kind.Name} differ from the states ({compared}), so searches can be wrong. {first}",
                $"{IndexCheckAnswer.Remedy} {CheckAll}")
            : Indexes.Ok($"The indexes of {kind.Name} match the states ({compared}).{(done.IsComplete ? "" : $" {CheckAll}")}");
    }

    private async Task<Finding> CompareAsync(KindOverview kind, CancellationToken cancellationToken)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        late.CancelAfter(Timeout);
        var skipped = $"The indexes of {kind.Name} were not compared with the states";
        try
        {
            return Of(kind, await check(kind.Name, MaxActors, late.Token).WaitAsync(late.Token).ConfigureAwait(false));
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return Indexes.Note($"{skipped} within {Readable.Duration(Timeout)}.", CheckAll);
        }
        catch (Exception e) when (e is RaftClientException or ArgumentException
            or ActorFailedException or ActorRefusedException or ActorDefinitionException)
        {
            return Indexes.Warning($"{skipped}. {e.Message}", "Run the doctor again when that is resolved.");
        }
    }
}
