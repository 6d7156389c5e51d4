using Microsoft.OpenApi;
using Raft.Actors.AspNetCore.Access;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Remote.Addresses;
using Raft.Actors.Remote.Security;

namespace Raft.Host.Api;

/// <summary>
/// The path and the description of the HTTP API. <c>ApiEnvironment</c> reads them from the <c>RAFT_API_*</c> variables.
/// </summary>
internal sealed record ApiOptions
{
    /// <summary>The default prefix.</summary>
    public const string DefaultPrefix = "/api";

    /// <summary>The title of the document and of the page that shows it.</summary>
    public string Title { get; init; } = "Raft.Akka";

    /// <summary>The description of the API in the document, in Markdown.</summary>
    public string Description { get; init; } =
        "A replicated key-value store and the Raft nodes behind it. Every node and every gateway accepts every request, "
        + "whichever node leads. Errors are application/problem+json. 503 and 429 have Retry-After and mean that nothing was "
        + "done. HEAD is answered like GET, without the body. Requests from pages on other sites are rejected with 403 if they "
        + "change something. A host name other than localhost or the names in RAFT_HTTP_HOSTS is rejected with 421.";

    /// <summary>The version in the document.</summary>
    public string Version { get; init; } = typeof(ApiOptions).Assembly.GetName().Version!.ToString(3);

    /// <summary>The contact for questions about the API; null for none.</summary>
    public OpenApiContact? Contact { get; init; }

    /// <summary>The path prefix of the API routes. Health checks and pages are outside of it.</summary>
    public string Prefix { get; init; } = DefaultPrefix;

    /// <summary>The path of the document.</summary>
    public string DocumentPath { get; init; } = "/openapi.json";

    /// <summary>The path of the page that shows the document; null for none.</summary>
    public string? DocsPath { get; init; } = "/docs";

    /// <summary>
    /// The path under which a reverse proxy serves the API; empty for none. The server accepts requests with and without it,
    /// because some proxies remove it. Links include it.
    /// </summary>
    public string BasePath { get; init; } = "";

    /// <summary>
    /// The host names to accept besides <c>localhost</c> and IP addresses. <c>*.example.com</c> stands for all subdomains.
    /// </summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];

    /// <summary>The address at which browsers reach the server, if it is not the one that it listens on; else null.</summary>
    public HostPort? Published { get; init; }

    /// <summary>The maximum number of clients of <c>/api/changes</c>.</summary>
    public int MaxWatches { get; init; } = ApiLimits.DefaultMaxWatches;

    /// <summary>The clock by which tokens, links and sessions expire.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The login links and sessions, if they outlive the server; null to let the server have its own.</summary>
    public Logins? Logins { get; init; }

    /// <summary>HTTPS, tokens and limits.</summary>
    public ApiSecurity Security { get; init; } = new();

    /// <summary>The certificate for HTTPS; null if the process has none.</summary>
    public CredentialSource? Credentials { get; init; }

    /// <summary>A warning at the top of the dashboard; null for none.</summary>
    public string? Warning { get; init; }

    /// <summary>Lets the server create its root token in a data folder, unless it has one.</summary>
    public ApiOptions WithData(string folder) =>
        this with { Security = Security with { Root = Security.Root with { Data = folder } } };

    /// <summary>Returns the URL of the dashboard, for people.</summary>
    /// <param name="scheme"><c>http</c> or <c>https</c>.</param>
    /// <param name="address">The host and the port, unless others are <see cref="Published"/>.</param>
    public string DashboardUrl(string scheme, string address) => $"{scheme}://{Published?.ToString() ?? address}{BasePath}/";

    /// <summary>Returns the URL of the dashboard, for the sender of a request.</summary>
    public string DashboardUrl(HttpRequest request) => DashboardUrl(request.Scheme, request.Host.ToUriComponent());

    /// <summary>Whether a request with this path reads or writes keys. A proxy may have removed the base path.</summary>
    public bool IsKeyValuePath(PathString path) =>
        (path.StartsWithSegments(BasePath, out var rest) ? rest : path).StartsWithSegments($"{Prefix}/kv");
}
