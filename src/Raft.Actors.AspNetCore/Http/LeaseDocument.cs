using System.Text.Json.Nodes;
using Microsoft.OpenApi;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The documentation of <see cref="LeaseRoutes"/>.</summary>
internal static class LeaseDocument
{
    /// <summary>When a request that names a lease gets 404.</summary>
    public const string Ended = "The lease has ended or never existed. Nothing was changed.";

    private const string Tag = "Leases";
    private const long Lease = 26;

    public static RouteDocument Grant => new("grantLease", Tag, "Grant a lease")
    {
        Description = "Keys and locks that are attached to the lease end with it. It never ends early, but a change of leader "
            + "can make it end late.",
        Parameters = [IdempotencyHeader.Parameter],
        JsonBody = new OpenApiSchema
        {
            Type = JsonSchemaType.Object,
            Required = new HashSet<string> { "ttlMs" },
            Properties = new Dictionary<string, IOpenApiSchema>
            {
                ["ttlMs"] = ApiDocument.Integer("The time to live in ms: from 100 ms to 3,650 days."),
            },
        },
        BodyExample = new JsonObject { ["ttlMs"] = 60_000 },
        Answer = "The lease was granted.",
        Example = new GrantAnswer(Lease, TtlMs: 60_000),
        Problems = KeyValueDocument.Writing(new()
        {
            [413] = "The body is too large. Nothing was changed.",
            [415] = ApiDocument.NotJson,
            [507] = "The store has `raft.max-leases` leases, or no space. Nothing was changed.",
        }),
        ProblemExamples = new Dictionary<int, ProblemExample>
        {
            [400] = new("Invalid body", "The body must be {\"ttlMs\":15000}, with a whole number of milliseconds."),
        },
    };

    public static RouteDocument KeepAlive => new("keepLeaseAlive", Tag, "Renew a lease")
    {
        Description = "Send it three times per time to live, and to another node if the response is late. It may be repeated, "
            + "and needs a log entry only after a change of leader or a long silence.",
        Parameters = [Id],
        JsonBody = ApiDocument.EmptyObject(),
        IsRepeatable = true,
        Answer = "The lease was renewed.",
        Example = new GrantAnswer(Lease, TtlMs: 60_000),
        Problems = KeyValueDocument.Writing(new() { [404] = Ended, [415] = ApiDocument.NotJson }),
        ProblemExamples = Examples,
    };

    public static RouteDocument Revoke => new("revokeLease", Tag, "Revoke a lease")
    {
        Description = "Deletes its keys in one revision, and so releases its locks.",
        Parameters = [Id, IdempotencyHeader.Parameter],
        Answer = "The lease has ended.",
        Example = new RevokedLeaseAnswer(Lease),
        Problems = KeyValueDocument.Writing(new() { [404] = Ended }),
        ProblemExamples = Examples,
    };

    public static RouteDocument Get => new("getLease", Tag, "Read a lease and its keys")
    {
        Description = "This does not renew it.",
        Parameters =
        [
            Id,
            ApiDocument.Query("limit", "Maximum number of keys.", InspectionDocument.Limit(ApiLimits.MaxKeyPage)),
            ApiDocument.Query("after", "The `next` of the previous page.", ApiDocument.Text(), "colour"),
        ],
        Answer = "The lease, and a page of its keys.",
        Example = new LeaseKeysAnswer(Example, ["colour"], Next: null),
        Problems = KeyValueDocument.Reading(new() { [404] = Ended }),
        ProblemExamples = Examples,
    };

    public static RouteDocument List => new("listLeases", Tag, "List leases, a page at a time")
    {
        Parameters =
        [
            ApiDocument.Query("limit", "Maximum number of leases.", InspectionDocument.Limit(ApiLimits.MaxKeyPage)),
            ApiDocument.Query("after", "The `next` of the previous page.", ApiDocument.Integer(), Lease),
        ],
        Answer = "A page of leases, in the order of their ids.",
        Example = new LeasePageAnswer([Example], Next: null),
        Problems = KeyValueDocument.Reading([]),
    };

    /// <summary>The problem of a lease that has ended.</summary>
    public static ProblemExample NoSuchLease => new("No such lease", $"Lease {Lease} has ended or never existed.");

    /// <summary>The problems of requests that name a lease.</summary>
    public static Dictionary<int, ProblemExample> Examples => new()
    {
        [400] = new("Invalid lease", "lease is '1a'; it must be the id of a lease, a whole number."),
        [404] = NoSuchLease,
    };

    private static LeaseAnswer Example => new(Lease, TtlMs: 60_000, RemainingMs: 41_500, KeyCount: 1);

    private static OpenApiParameter Id =>
        ApiDocument.Required("id", "The id of the lease.", ApiDocument.Integer(), Lease, ParameterLocation.Path);

    /// <summary>Describes the query parameter that names a lease.</summary>
    public static OpenApiParameter Parameter(string description, bool isRequired = false)
    {
        var parameter = ApiDocument.Query("lease", description, ApiDocument.Integer(), Lease);
        parameter.Required = isRequired;
        return parameter;
    }
}
