using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Http;

namespace Raft.Actors.AspNetCore.Health;

/// <summary>The documentation of <see cref="HealthRoutes"/>.</summary>
internal static class HealthDocument
{
    private const string Tag = "Health";

    public static RouteDocument Live => new("getLiveness", Tag, "Check whether the node is alive")
    {
        Answer = "The node is running or starting. For a gateway: Akka.Remote is running.",
        Example = new HealthAnswer("live"),
        Problems = new Dictionary<int, string> { [503] = "The node has halted or is dead. With a token, `detail` says why." },
        ProblemExamples = new Dictionary<int, ProblemExample>
        {
            [503] = new("Not live", "n1 is unavailable: the journal of raft-default-n1 is damaged at sequence number 7."),
        },
    };

    public static RouteDocument Ready => new("getReadiness", Tag, "Check whether the node is ready to serve requests")
    {
        Answer = "The process has caught up since its start, its disk takes writes, and at least one of its groups has a leader. "
            + "With a token, `detail` names the groups that do not serve. For a gateway: the group has a leader that responds.",
        Example = new HealthAnswer("ready"),
        Problems = new Dictionary<int, string> { [503] = "The node is not ready. With a token, `detail` lists every reason." },
        ProblemExamples = new Dictionary<int, ProblemExample>
        {
            [503] = new(
                "Not ready",
                "n1 knows no leader in term 7. 1 of 3 members take part, and 2 are needed: n2 does not answer, n3 does not "
                + "answer."),
        },
    };
}
