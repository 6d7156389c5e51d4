using Microsoft.OpenApi;
using Raft.Actors.AspNetCore.Http;

namespace Raft.Host.Dev;

/// <summary>The documentation of <see cref="MotionRoutes"/>.</summary>
internal static class MotionDocument
{
    private const string Tag = "Slow motion of raft dev";

    public static RouteDocument Follow => new("followMotion", Tag, "Follow the messages between the nodes, as server-sent events")
    {
        Description = "The response does not end. Each event `motion` has the whole state: the nodes' clock (`nowMs`, "
            + "`slowdown`, `stopsAtMs`), whether a step waits for a message (`stepping`), and the oldest "
            + $"{MotionAnswer.MaxMessages} `messages` on their way. A message's `kind` is `heartbeat`, `entries`, `vote`, `yes`, "
            + "`no` or `other`. In real time the list is empty.",
        Answer = "The events, until the reader or the server closes the connection.",
        Example = $"event: motion\ndata: {RaftJson.Text(Example)}\n\n",
        Problems = EventDocument.Events.Problems,
    };

    public static RouteDocument Run => OfSpeed(
        "runTime",
        "Let time run, slowly or at its real speed",
        "Slow motion applies to heartbeats, election timeouts and the timeouts of reads and writes. Each message between nodes "
        + $"then takes {SlowMotion.Latency.TotalMilliseconds} ms of the slowed time.") with
    {
        Parameters =
        [
            ApiDocument.Query(
                "slowdown",
                "How many real seconds a second takes; 1 is real time.",
                new OpenApiSchema
                {
                    Type = JsonSchemaType.Integer, Minimum = "1", Maximum = $"{SlowMotion.MaxSlowdown}", Default = 1,
                }),
        ],
        Problems = new Dictionary<int, string> { [400] = "`slowdown` is out of range.", [415] = ApiDocument.NotJson },
    };

    public static RouteDocument Stop => OfSpeed(
        "stopTime", "Stop time", "No timeout expires, and no message arrives. Reads and writes wait until time runs again.");

    public static RouteDocument Step => OfSpeed(
        "stepTime", "Let time run until the next message",
        "Time stops when the next message that a node sends is halfway to its receiver.");

    public static RouteDocument Drop => new("dropMessage", Tag, "Drop a message that is on its way")
    {
        Parameters = [ApiDocument.Path("id", "The `id` of the message.", "7")],
        Answer = "The message is no longer on its way: it was dropped, or had already arrived.",
    };

    private static MotionAnswer Example => new(
        NowMs: 5015,
        Slowdown: 10,
        StopsAtMs: null,
        Stepping: false,
        [new(7, "n1", "n2", "VoteGranted", Term: 3, "yes", "You have my vote in term 3.", SentAtMs: 5000, ArrivesAtMs: 5030)]);

    private static RouteDocument OfSpeed(string id, string summary, string description) => new(id, Tag, summary)
    {
        Description = description,
        JsonBody = ApiDocument.EmptyObject(),
        Answer = "All nodes have the new speed.",
        Problems = new Dictionary<int, string> { [415] = ApiDocument.NotJson },
    };
}
