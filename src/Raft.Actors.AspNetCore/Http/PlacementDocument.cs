using Raft.Actors.AspNetCore.Answers;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The documentation of <see cref="PlacementRoutes"/>.</summary>
internal static class PlacementDocument
{
    /// <summary>The answer of all routes in a service without placement.</summary>
    public static readonly ProblemExample NoPlacement = new(
        "No placement", "This service has no placement, so every process holds every group: turn raft.placement on.");

    private const string Tag = "Placement";
    private const string Unknown = "There is no such process, or the service has no placement.";
    private const string NotJoined = "This process does not belong to the system group yet.";

    public static RouteDocument Status => new("getPlacement", Tag, "Show which process holds and leads which groups")
    {
        Description = "Asks all processes, and waits about a second for one that is silent.",
        Answer = "The processes, the placed groups, and the moves under way.",
        Example = new PlacementAnswer(
            "n1",
            [new("n1", PlacedProcessAnswer.Up, "eu-1a", "host-1", true, 1, 1, 48_000, 12.5, 150_000_000, 0.25, null)],
            [new("orders", "n1", ["n1", "n2", "n3"], 3, 48_000, 12.5, [])],
            [new("orders", "n3", "n4", "n4 holds less than n3", 40)]),
        Problems = new Dictionary<int, string> { [404] = "The service has no placement.", [503] = NotJoined },
        ProblemExamples = Examples,
    };

    public static RouteDocument Plan => new("planPlacement", Tag, "Show what the planner would do next")
    {
        Description = "Changes nothing. The plan leaves out further moves of groups that are moving or have no leader.",
        Parameters =
        [
            ApiDocument.Query(
                "drain", "Processes to plan without, as if they were drained, separated by commas.", ApiDocument.Text(), "n4"),
        ],
        Answer = "The moves after those under way.",
        Example = new PlanAnswer([new("orders", "n4", "n3", "n4 is drained")], []),
        Problems = new Dictionary<int, string> { [400] = "A name is invalid.", [404] = Unknown, [503] = NotJoined },
        ProblemExamples = Examples,
    };

    public static RouteDocument Drain => Change("drainProcess", "Move all replicas off a process") with
    {
        Description = "The moves continue until `getPlacement` reports the process as `drained`. It still serves calls, and "
            + "gets no replicas until `undrainProcess`. The request can be repeated.",
        Answer = "The drain is recorded.",
        Problems = ProblemsOfChange("The name is invalid, or too few processes would be left."),
    };

    public static RouteDocument Undrain => Change("undrainProcess", "Let a drained process take its share again") with
    {
        Description = "Moves that have begun are completed. The request can be repeated.",
        Problems = ProblemsOfChange("The name is invalid."),
    };

    public static RouteDocument PlanRecovery => new("planRecovery", Tag, "Show how groups without a majority would continue")
    {
        Description = "Changes nothing. It asks all remaining replicas where their logs end.",
        Parameters =
            [ApiDocument.Query("lost", "The lost processes, separated by commas.", ApiDocument.Text(), "n4,n5")],
        Answer = "The groups without a majority, each with its best replica.",
        Example = new RecoveryAnswer("9f2c41d07be3a655", [new("orders", "n2", 12, 4711, 4710)], []),
        Problems = new Dictionary<int, string>(Status.Problems)
        {
            [400] = "A name is invalid.",
            [409] = "A lost process answers, another replica does not, or a process runs an earlier release.",
        },
        ProblemExamples = Examples,
    };

    public static RouteDocument Recover => new("recoverGroups", Tag, "Recover the groups without a majority")
    {
        Description = "Carries out a plan of `planRecovery`, while the other groups serve. Acknowledged writes can be lost.",
        Parameters =
        [
            ApiDocument.Path("plan", "The field `plan` of that plan.", "9f2c41d07be3a655"),
            .. PlanRecovery.Parameters,
            ApiDocument.Query("indexFloor", "The recovered groups begin above this index.", ApiDocument.Integer(standard: 0)),
            ApiDocument.Query("termFloor", "The recovered groups begin above this term.", ApiDocument.Integer(standard: 0)),
        ],
        Answer = "The groups of the plan have leaders.",
        Problems = new Dictionary<int, string>(PlanRecovery.Problems)
        {
            [409] = "The plan is outdated, or `planRecovery` would refuse now. Plan again.",
            [503] = "A group has no leader yet. The recovery may have begun; plan again.",
            [504] = "The system group did not confirm the request in time. Plan again.",
        },
        ProblemExamples = Examples,
    };

    private static Dictionary<int, ProblemExample> Examples => new()
    {
        [400] = new("Invalid node", "'a b' is not a valid node id: use 1 to 64 letters, digits, dots, dashes and underscores."),
        [404] = NoPlacement,
        [409] = new("Refused", "n4 is named as lost, but it answers. If its data is gone, stop it."),
        [503] = new("No answer", "n4 is unavailable: it does not answer."),
    };

    private static RouteDocument Change(string id, string summary) => new(id, Tag, summary)
    {
        Parameters = [ApiDocument.Path("node", "The name of the process.", "n4")],
        Answer = "The process is no longer drained.",
        ProblemExamples = Examples,
    };

    private static Dictionary<int, string> ProblemsOfChange(string invalid) => new()
    {
        [400] = $"{invalid} Nothing was changed.",
        [404] = $"{Unknown} Nothing was changed.",
        [503] = "The system group has no leader. Nothing was changed. Try again after `Retry-After` seconds.",
        [504] = "The system group did not confirm the request in time. Repeat it.",
    };
}
