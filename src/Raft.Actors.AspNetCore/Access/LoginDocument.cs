using System.Text.Json.Nodes;
using Microsoft.OpenApi;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Http;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>The documentation of <see cref="LoginRoutes"/>.</summary>
internal static class LoginDocument
{
    public const string HowToOpen = "Send the code of a login link: {\"code\":\"…\"}.";

    public const string InvalidLink =
        "This login link has been used, has expired, or belongs to another process. raft token link prints a new one.";

    private const string Tag = "Access";
    private const string Code = "9f86d081884c7d659a2feaa0c55ad015";
    private static readonly DateTimeOffset Time = new(2026, 12, 25, 9, 30, 0, TimeSpan.Zero);

    public static RouteDocument CreateLink => new("createLoginLink", Tag, "Create a link that logs in to the dashboard")
    {
        Description = $"It works once, within {Logins.LinkLife.TotalMinutes} minutes, and only at the process that created it.",
        JsonBody = new OpenApiSchema { Type = JsonSchemaType.Object },
        BodyExample = new JsonObject(),
        Answer = "The link. Whoever opens it has the name and the role of the request's token.",
        Example = new LoginLinkAnswer($"https://localhost:8000/#login={Code}", Time),
        Problems = new Dictionary<int, string> { [415] = ApiDocument.NotJson },
    };

    public static RouteDocument Open => new("openSession", Tag, "Exchange the code of a login link for a session")
    {
        Description = $"It needs no token. The session ends after {Logins.SessionLife.TotalHours} hours, with the process, or "
            + "when the token that created the link is revoked.",
        JsonBody = ApiDocument.Fields(["code"], ("code", ApiDocument.Text("What follows `#login=`."))),
        BodyExample = new JsonObject { ["code"] = Code },
        Answer = "The session.",
        Example = new SessionAnswer("raft_…", Time),
        Problems = new Dictionary<int, string>
        {
            [400] = "The body is invalid.",
            [403] = "The code is wrong, used or expired.",
            [415] = ApiDocument.NotJson,
        },
        ProblemExamples = new Dictionary<int, ProblemExample>
        {
            [400] = new("Invalid body", HowToOpen),
            [403] = new("Invalid link", InvalidLink),
        },
    };

    public static RouteDocument End => new("endSession", Tag, "End the session that the request sends as its token")
    {
        Answer = "There is no such session any more. A token from `raft token create` stays valid.",
    };
}
