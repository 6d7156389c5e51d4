using System.Text.Json.Nodes;
using Microsoft.OpenApi;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.StateMachines.KeyValue.Access;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>The documentation of <see cref="AccessRoutes"/>.</summary>
internal static class AccessDocument
{
    public const string NameRule = "a letter or a digit, then up to 63 of these, dots, dashes and underscores. It is not root.";

    private const string Tag = "Access";
    private const string NoLeader = "There is no leader. Nothing was changed.";
    private static readonly DateTimeOffset Time = new(2026, 12, 25, 9, 30, 0, TimeSpan.Zero);

    public static RouteDocument WhoAmI => new("whoAmI", Tag, "Get the name, the role and the prefixes of the request's token")
    {
        Answer = "The owner of the token.",
        Example = new CallerAnswer("shop", "write"),
    };

    public static RouteDocument List => new("listTokens", Tag, "List the tokens")
    {
        Answer = "All tokens but the root token, without their secrets.",
        Example = new TokensAnswer([new TokenAnswer("shop", "write", Time, Time.AddDays(30))]),
        Problems = new Dictionary<int, string> { [503] = NoLeader },
    };

    public static RouteDocument Create => new("createToken", Tag, "Create a token")
    {
        JsonBody = ApiDocument.Fields(
            ["name", "role"],
            ("name", ApiDocument.Text($"It consists of {NameRule}")),
            ("role", new OpenApiSchema { Type = JsonSchemaType.String, Enum = [.. Roles.ByName.Keys] }),
            ("expiresIn", ApiDocument.Text(
                "How long the token is valid; without it, until it is revoked. The token must not outlive the one that creates "
                + $"it. It is {TokenLifetime.Rule}")),
            ("prefixes", new OpenApiSchema
            {
                Type = JsonSchemaType.Array,
                Items = ApiDocument.Text(),
                Description = $"Limits a `read` or `write` token to the keys that start with one of {TokenPrefixes.Rule}",
            })),
        BodyExample = new JsonObject { ["name"] = "shop", ["role"] = "write", ["expiresIn"] = "30d" },
        Answer = "The token. No other response contains its secret.",
        Example = new NewTokenAnswer("shop", "write", "raft_…", Time.AddDays(30)),
        Problems = new Dictionary<int, string>
        {
            [400] = "The body is invalid. Nothing was changed.",
            [409] = "The name is taken, or there are too many tokens. Nothing was changed.",
            [415] = ApiDocument.NotJson,
            [503] = NoLeader,
            [504] = "The token may exist, but nobody has its secret. Revoke it, and create it again.",
        },
        ProblemExamples = Examples,
    };

    public static RouteDocument Revoke => new("revokeToken", Tag, "Revoke a token")
    {
        Description = "After one second, no server accepts a change with the token.",
        Parameters = [ApiDocument.Path("name", "The name of the token.", "shop")],
        Answer = "The token is revoked.",
        Problems = new Dictionary<int, string>
        {
            [404] = "There is no such token.",
            [503] = NoLeader,
            [504] = "The token may still be valid. Repeat the request.",
        },
        ProblemExamples = Examples,
    };

    public static RouteDocument Audit => new("getAudit", Tag, "Get a page of the audit trail")
    {
        Parameters =
        [
            ApiDocument.Query(
                "before", "Only records with a lower index.", new OpenApiSchema { Type = JsonSchemaType.Integer }, 4711),
            ApiDocument.Query("limit", "Maximum number of records.", InspectionDocument.Limit(AccessState.MaxPage)),
            ApiDocument.Query(
                "contains", "Only records with this text in `who`, `from` or `what`, in any case.", ApiDocument.Text(), "ann"),
            ApiDocument.Query(
                "outcome",
                "Only records with this outcome.",
                new OpenApiSchema { Type = JsonSchemaType.String, Enum = [.. AuditRecords.Outcomes] },
                AuditRecords.Done),
        ],
        Answer = "The records, the newest first.",
        Example = new AuditAnswer(
            [new AuditRecordAnswer(4710, Time, "ann", "10.0.0.7", "DELETE /api/members/n4", AuditRecords.Done, Status: 200)]),
        Problems = new Dictionary<int, string> { [400] = "A parameter is invalid.", [503] = NoLeader },
    };

    private static Dictionary<int, ProblemExample> Examples => new()
    {
        [400] = new("Invalid role", "The role must be read, write or admin."),
        [404] = new("No such token", "There is no token shop. Nothing was changed."),
        [409] = new("Refused", "A token named shop already exists. Revoke it, or choose another name."),
    };

    /// <summary>Says in a document that requests need a token. Swagger UI then asks for one.</summary>
    public static void RequireTokens(OpenApiDocument document)
    {
        document.AddComponent<IOpenApiSecurityScheme>("token", new OpenApiSecurityScheme
        {
            Type = SecuritySchemeType.Http,
            Scheme = "bearer",
            Description = "A token from `raft token create`. Without one the status is 401; with an insufficient role, or "
                + "outside its prefixes, 403.",
        });
        document.Security = [new OpenApiSecurityRequirement { [new OpenApiSecuritySchemeReference("token", document)] = [] }];
    }
}
