using Microsoft.OpenApi;
using Raft.Actors.AspNetCore.Answers;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The documentation of <see cref="EffectsRoutes"/>.</summary>
internal static class EffectsDocument
{
    private const string Id = "5f0c1d6e-8a3b-4c7d-9e21-6b4a0f3d2c18";
    private const string NotLeader = "This process does not lead the group; `detail` names the node that does.";
    private const string NoLeader = "No leader is known, or this node is unavailable. Try again after `Retry-After` seconds.";

    public static RouteDocument List => new("listEffects", "Effects", "List the effects that can't be delivered")
    {
        Description = "The leader tries them again until they are delivered or dropped. Only its process knows them.",
        Parameters = [Group],
        Answer = "The effects whose delivery has failed.",
        Example = new EffectsAnswer("orders", "n1", [new(new Guid(Id), Attempts: 12, Bytes: 140, "The mailbox does not exist.")]),
        Problems = new Dictionary<int, string>
        {
            [400] = "A parameter is given more than once.",
            [404] = "There is no such group.",
            [409] = NotLeader,
            [503] = NoLeader,
        },
        ProblemExamples = Refused,
    };

    public static RouteDocument Drop => new("dropEffect", "Effects", "Give up an effect that can't be delivered")
    {
        Description = "The group removes the effect as if it was delivered. This can't be undone.",
        Parameters = [ApiDocument.Path("id", "The effect, as `listEffects` names it.", Id), Group],
        Answer = "The leader has given the effect up. If it is replaced before that is committed, the next one tries again.",
        Problems = new Dictionary<int, string>
        {
            [400] = "The id or a parameter is invalid. Nothing was changed.",
            [404] = "There is no such group, or it has no such failed effect. Nothing was changed.",
            [409] = NotLeader,
            [503] = NoLeader,
            [504] = "No response arrived in time. List the effects to find out whether it was dropped.",
        },
        ProblemExamples = Refused,
    };

    private static OpenApiParameter Group => ApiDocument.Query(
        "group", "Another group of the service than the one of this API.", ApiDocument.Text(), "orders");

    private static IReadOnlyDictionary<int, ProblemExample> Refused => new Dictionary<int, ProblemExample>
    {
        [400] = new("Invalid group", "group is given 2 times. Use it once."),
        [404] = new("No such group", "There is no Raft group post: there are orders, mail."),
        [409] = new("Not the leader", "Only the leader of group orders knows its failed effects. Ask the process of n2."),
        [503] = new("No answer", "n1 knows no leader of group orders. Try again."),
    };
}
