using Microsoft.OpenApi;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Clients;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The documentation of <see cref="LockRoutes"/>.</summary>
internal static class LockDocument
{
    private const string Tag = "Locks and elections";
    private const string Lock = "report";
    private const string TooLarge = "The value is too large. Nothing was changed.";

    public static RouteDocument Enqueue => new("enqueueForLock", Tag, "Join the queue of a lock")
    {
        Description = "Responds at once. The lease holds the lock only if `status` is `held`; otherwise wait with `getHolder`. "
            + "A lease that is in the queue already keeps its place and its value, so the request may be repeated.",
        Parameters = [Name, LeaseDocument.Parameter("The lease, with which the place ends.", isRequired: true)],
        Body = $"What observers see while the lease holds the lock: any bytes or none, up to {ApiLimits.MaxValueBytes}.",
        BodyExample = "web-1",
        Answer = "The lease is in the queue.",
        Example = new LockStateAnswer(Lock, "held", FencingToken: 27, Contender),
        Problems = KeyValueDocument.Writing(new()
        {
            [404] = LeaseDocument.Ended,
            [413] = TooLarge,
            [507] = KeyValueDocument.NoSpace,
        }),
        ProblemExamples = LeaseDocument.Examples,
    };

    public static RouteDocument Release => new("releaseLock", Tag, "Release a lock, or leave its queue")
    {
        Description = "The lease goes on.",
        Parameters = [Name, LeaseDocument.Parameter("The lease that leaves.", isRequired: true), IdempotencyHeader.Parameter],
        Answer = "The lease has left the queue.",
        Example = new LockChangeAnswer(Lock, Contender.Lease),
        Problems = KeyValueDocument.Writing(new() { [404] = "The lease is not in the queue." }),
        ProblemExamples = new Dictionary<int, ProblemExample>(LeaseDocument.Examples)
        {
            [404] = new("No such key", "Lease 26 neither holds the lock 'report' nor waits for it."),
        },
    };

    public static RouteDocument Proclaim => new("proclaim", Tag, "Change the value of a lock's holder")
    {
        Parameters = [Name, LeaseDocument.Parameter("The lease of the holder.", isRequired: true), IdempotencyHeader.Parameter],
        Body = $"The new value: any bytes, up to {ApiLimits.MaxValueBytes}.",
        BodyExample = "web-1:8080",
        Answer = "The value was changed.",
        Example = new LockChangeAnswer(Lock, Contender.Lease),
        Problems = KeyValueDocument.Writing(new()
        {
            [412] = "The lease does not hold the lock. Nothing was changed.",
            [413] = TooLarge,
            [507] = KeyValueDocument.NoSpace,
        }),
        ProblemExamples = new Dictionary<int, ProblemExample>(LeaseDocument.Examples)
        {
            [412] = new("Condition failed", "Lease 26 does not hold the lock 'report'. Nothing was changed."),
        },
    };

    public static RouteDocument Holder => new("getHolder", Tag, "Read the holder of a lock, or wait for a change")
    {
        Description = "The read is linearizable. When `waitMs` is over, the response has the unchanged state: ask again. While "
            + "the request waits, it counts as a watch, and gets 503 if the server has too many or stops.",
        Parameters =
        [
            Name,
            LeaseDocument.Parameter("Wait until this lease holds the lock or is not in its queue."),
            ApiDocument.Query(
                "revision",
                "Without `lease`, wait until the `revision` of the holder differs from this one. 0 stands for a free lock.",
                ApiDocument.Integer(standard: 0)),
            ApiDocument.Query(
                "waitMs", $"How long to wait at most, up to {ApiLimits.MaxLockWaitMs} ms.", ApiDocument.Integer(standard: 0)),
        ],
        Answer = "The holder, and where the lease stands.",
        Example = new LockStateAnswer(Lock, "waiting", FencingToken: 31, Contender),
        Problems = KeyValueDocument.Reading([]),
        ProblemExamples = LeaseDocument.Examples,
    };

    public static RouteDocument Contenders => new("listContenders", Tag, "List the holder of a lock and those who wait")
    {
        Parameters = [Name, KeyValueDocument.Consistency],
        Answer = $"The first contenders, at most {ApiLimits.MaxKeyPage}.",
        Example = new ContendersAnswer(Lock, [Contender], More: false),
        Headers = ReadHeaders.Document,
        Problems = KeyValueDocument.Reading([]),
    };

    public static RouteDocument List => new("listLocks", Tag, "List the locks that are held, a page at a time")
    {
        Parameters =
        [
            ApiDocument.Query("prefix", "List only names that start with this text.", ApiDocument.Text(), "rep"),
            ApiDocument.Query("limit", "Maximum number of locks.", InspectionDocument.Limit(ApiLimits.MaxKeyPage)),
            ApiDocument.Query("after", "The `next` of the previous page.", ApiDocument.Text(), Lock),
            KeyValueDocument.Consistency,
        ],
        Answer = "A page of locks, ordered by the UTF-16 code units of their names.",
        Example = new LockPageAnswer([new LockAnswer(Lock, Contender, Waiters: 1)], Next: null),
        Headers = ReadHeaders.Document,
        Problems = KeyValueDocument.Reading([]),
    };

    private static ContenderAnswer Contender => new($"{Lock}/lock-1a", Lease: 26, FencingToken: 27, [.. "web-1"u8], Revision: 27);

    private static OpenApiParameter Name => ApiDocument.Path(
        "name", $"The name of the lock or election, encoded like a key. 1 to {LockClient.MaxNameBytes} bytes.", Lock);
}
