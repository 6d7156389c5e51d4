using Raft.Actors.Formatting;

namespace Raft.Actors.Doctor;

/// <summary>Checks Raft's timing requirement: a round trip takes far less time than the election timeout (Raft §5.6).</summary>
internal static class TimingRule
{
    private const int Far = 10;
    private static readonly Topic Subject = new("timing");

    public static IEnumerable<Finding> Check(ClusterFacts facts)
    {
        var shortest = facts.Diagnostics.Select(e => e.Time("raft.election-timeout-min")).Min();
        var names = facts.Names;
        var roundTrip = ConnectivityRule.Slowest(facts);
        if (shortest is not { } timeout || roundTrip == TimeSpan.Zero) yield break;
        var what = $"The slowest round trip between nodes takes {Readable.Duration(roundTrip)}; the shortest election timeout is "
            + $"{Readable.Duration(timeout)}";
        if (roundTrip > timeout / 2)
            yield return Subject.Problem(
                $"{what}. Nodes call elections although the leader is healthy.",
                $"Raise {names.ElectionTimeoutMin} and {names.ElectionTimeoutMax} on all nodes to at least ten "
                + "round trips.");
        else if (roundTrip > timeout / Far)
            yield return Subject.Warning(
                $"{what}. It should be at least ten times the round trip (Raft §5.6).",
                $"Run raft doctor again. If it was not a single slow response, raise {names.ElectionTimeoutMin} and "
                + $"{names.ElectionTimeoutMax} on all nodes.");
        else
            yield return Subject.Ok($"{what}.");
    }
}
