using System.Text.Json.Nodes;
using Microsoft.OpenApi;
using Raft.Actors.AspNetCore.Api;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The documentation of <see cref="MembersRoutes"/>.</summary>
internal static class MembersDocument
{
    private const string Continues = " Responds as soon as the change is certain to be made. It then continues automatically, "
        + "even under a new leader, until `getMembers` reports `changing` as false.";

    public static RouteDocument Add => Change("addMember", "Add a node") with
    {
        Description = "The node must be running and have no cluster; `getMembers` then lists it as `waiting`. It first follows "
            + "as a learner, and gets a vote as soon as it has caught up." + Continues,
        Parameters =
        [
            ApiDocument.Flag("learner", "Whether the node stays a learner until `promoteMember` gives it a vote."),
            Force,
            Wait,
        ],
        JsonBody = ApiDocument.Fields(["node"], ("node", ApiDocument.Text("The node to add."))),
        BodyExample = new JsonObject { ["node"] = "n4" },
        Problems = WithBody(Problems(
            "The body or a parameter is invalid, or the node is already a member.",
            "The node has not contacted the leader: it is not running, or has no address of a member.")),
    };

    public static RouteDocument Remove => Change("removeMember", "Remove a member") with
    {
        Description = "Removes a voter or a learner, whether it is running or not. For a node that is still catching up, this "
            + "cancels its addition. A leader that is removed first completes the change; then another node takes over."
            + Continues,
        Parameters = [Node("The member to remove.", "n3"), Force],
        Problems = Problems("A parameter is invalid, or the node is the last voter.", "The node is not a member."),
    };

    public static RouteDocument Promote => Change("promoteMember", "Give a learner a vote") with
    {
        Description = "The learner gets its vote as soon as it has caught up." + Continues,
        Parameters = [Node("The learner.", "n4"), Force],
        JsonBody = ApiDocument.EmptyObject(),
        Problems = new Dictionary<int, string>(Problems(
            "A parameter is invalid, or the node is already a voter.", "The node is not a member."))
        {
            [415] = ApiDocument.NotJson,
        },
    };

    public static RouteDocument Replace => Change("replaceMember", "Replace a voter with another node") with
    {
        Description = "The new node first catches up. Then it gets the vote of the old one, which is removed in the same step "
            + "and may already be gone for good." + Continues,
        Parameters = [Node("The voter to replace.", "n3"), Force, Wait],
        JsonBody = ApiDocument.Fields(["by"], ("by", ApiDocument.Text("The new node: a learner, or a node as for `addMember`."))),
        BodyExample = new JsonObject { ["by"] = "n4" },
        Problems = WithBody(Problems(
            "The body or a parameter is invalid, or the new node is already a voter.",
            "The old node is not a voter, or the new one has not contacted the leader.")),
    };

    private static OpenApiParameter Force => ApiDocument.Flag(
        "force", "Whether to make the change even if so few of the remaining voters respond that writes would wait for others.");

    private static OpenApiParameter Wait => ApiDocument.Flag(
        "wait", $"Whether to wait up to {ApiLimits.ArrivalTimeout.TotalSeconds} s until the new node has contacted the leader.");

    private static RouteDocument Change(string id, string summary) => new(id, "Members", summary)
    {
        Answer = "The status of the leader, with the members as they are now.",
        Example = InspectionDocument.Leader,
        ProblemExamples = new Dictionary<int, ProblemExample>
        {
            [400] = new("Invalid change", "n4 already has a vote."),
            [404] = new(
                "No such node", "n4 has not contacted the leader: start it with the addresses of the members, and try again."),
            [409] = new("Not possible now", "The members are already changing; try again in a moment."),
            [503] = new("No leader", "No leader is known; try again after an election."),
            [504] = new("Outcome unknown", "No response arrived in time. The members may be changing."),
        },
    };

    private static Dictionary<int, string> Problems(string invalid, string unknown) => new()
    {
        [400] = $"{invalid} Nothing was changed.",
        [404] = $"{unknown} Nothing was changed.",
        [409] = "`Not possible now`: for example, another change is in progress. `No quorum`: too few of the remaining voters "
            + "respond; `force` makes the change anyway. Nothing was changed.",
        [503] = "No leader is known, or this node is unavailable. Nothing was changed. Try again after `Retry-After` seconds.",
        [504] = "No response arrived, or the leader was replaced. The change may still be made; `getMembers` shows it.",
    };

    private static Dictionary<int, string> WithBody(Dictionary<int, string> problems) => new(problems)
    {
        [413] = $"The body exceeds {ApiLimits.MaxJsonBytes} bytes. Nothing was changed.",
        [415] = ApiDocument.NotJson,
    };

    private static OpenApiParameter Node(string description, string example) => ApiDocument.Path("node", description, example);
}
