using System.Text.Json.Nodes;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The documentation of <see cref="GroupsRoutes"/>.</summary>
internal static class GroupsDocument
{
    private const string Name = "tenant-7";

    private static readonly GroupAnswer Example = new(Name, "orders", $"{Name}.57", "n1", ["n1", "n2", "n3"], 4711, []);

    public static RouteDocument List => new("listGroups", "Groups", "List the Raft groups of the service")
    {
        Answer = "All groups that this process knows.",
        Example = new GroupsAnswer([Example]),
    };

    public static RouteDocument Create => new("createGroup", "Groups", "Create a group")
    {
        Description = "Creates a group on all nodes, and responds when it has a leader. If a group with this name and kind "
            + "already exists, nothing changes, so the request can be repeated.",
        JsonBody = ApiDocument.Fields(
            ["name", "kind"],
            ("name", ApiDocument.Text("1 to 40 letters, digits, dots, dashes and underscores.")),
            ("kind", ApiDocument.Text("The kind of its state machine, as the program names it in `WithRaftGroups`."))),
        IsRepeatable = true,
        BodyExample = new JsonObject { ["name"] = Name, ["kind"] = "orders" },
        Answer = "The group.",
        Example = Example,
        Problems = new Dictionary<int, string>
        {
            [400] = "The body is invalid. Nothing was changed.",
            [409] = "A group of another kind has this name, the program does not know the kind, or there are too many "
                + "groups. Nothing was changed.",
            [413] = $"The body exceeds {ApiLimits.MaxJsonBytes} bytes. Nothing was changed.",
            [415] = ApiDocument.NotJson,
            [503] = "There is no leader. The detail says whether the group was created; if so, it starts serving automatically.",
            [504] = "The system group did not confirm the request in time. Repeat it.",
        },
        ProblemExamples = Refused,
    };

    public static RouteDocument Drop => new("dropGroup", "Groups", "Drop a group and delete its data")
    {
        Description = "Each node deletes the data of the group, immediately or at its next start. This can't be undone. "
            + "Without placement, a group that has left the code is deleted only on the node that gets the request.",
        Parameters = [ApiDocument.Path("name", "The group.", Name)],
        Answer = "The group is dropped.",
        Problems = new Dictionary<int, string>
        {
            [404] = "There is no such group.",
            [409] = "The program of this or another node still has the group. Nothing was changed.",
            [503] = "The system group has no leader. Nothing was changed. Try again after `Retry-After` seconds.",
            [504] = "The system group did not confirm the request in time. List the groups before you repeat it: "
                + "another group may have the name by now.",
        },
        ProblemExamples = Refused,
    };

    private static IReadOnlyDictionary<int, ProblemExample> Refused => new Dictionary<int, ProblemExample>
    {
        [400] = new("Invalid body", "Send the name and the kind of the group: {\"name\":\"tenant-7\",\"kind\":\"orders\"}."),
        [404] = new("No such group", "There is no group tenant-7. Nothing was changed."),
        [409] = new("Refused", "There is a group tenant-7 already, of the kind store."),
        [503] = new("No answer", "No node leads: n1 is follower in term 2; n2 does not answer; n3 does not answer."),
    };
}
