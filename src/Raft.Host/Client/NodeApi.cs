using System.Text.Json;
using Microsoft.AspNetCore.Mvc;
using Raft.Actors.AspNetCore.Api;
using Raft.Client;
using Raft.Host.Api;
using Raft.Programs.Configuration;

namespace Raft.Host.Client;

/// <summary>
/// The HTTP API of a running node, for the commands. They use default paths; the base path of the node comes from its URL, and
/// the prefix of its API from <c>RAFT_API_PREFIX</c>.
/// </summary>
internal sealed class NodeApi : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <summary>How long a connection may take while there is another node to try.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    private readonly Variables _variables;
    private readonly string _prefix;
    private readonly string _option;
    private readonly Failover _nodes;

    /// <summary>The number of nodes left to try. None once a node has answered: a command sees one node's state.</summary>
    private int _untried;

    /// <param name="nodes">The URLs of dashboards. All requests go to the first one that answers.</param>
    /// <param name="option">The option that names the nodes.</param>
    /// <param name="variables">The prefix, the certificates and the token; null for those of the environment.</param>
    public NodeApi(IReadOnlyList<Uri> nodes, string option = "--node", Variables? variables = null)
    {
        _variables = variables ?? new Variables(Environment.GetEnvironmentVariable);
        _prefix = ApiEnvironment.Prefix(_variables);
        _option = option;
        _untried = nodes.Count - 1;
        _nodes = new Failover([.. nodes.Select((node, i) => Connect(node, isLast: i == nodes.Count - 1))], TimeProvider.System);
    }

    /// <summary>Receives the reason when a node fails and the next one is tried.</summary>
    public Action<string>? OnFailover { get; init; }

    /// <summary>The group of a service that the following requests mean; null for the default one, or for all.</summary>
    public string? Group { get; set; }

    /// <summary>The JSON format of the API.</summary>
    public static JsonSerializerOptions Json { get; } = new(JsonSerializerDefaults.Web);

    /// <summary>The URL of the dashboard at the node that gets the requests.</summary>
    public Uri Node => _nodes.Current;

    /// <summary>Sends a request without a body.</summary>
    /// <returns>The text of the response.</returns>
    /// <exception cref="CommandFailedException">The request failed.</exception>
    public async Task<string> SendAsync(HttpMethod method, string path, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(method, path);
        using var answer = await SendAsync(request, cancellationToken).ConfigureAwait(false);
        return await answer.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sends a read, and warns on standard error if the response is stale.</summary>
    /// <returns>A successful response with its complete body.</returns>
    /// <exception cref="CommandFailedException">The request failed.</exception>
    public async Task<HttpResponseMessage> ReadAsync(string path, TextWriter error, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        var answer = await SendAsync(request, cancellationToken).ConfigureAwait(false);
        if (HeaderOf(answer, ApiNames.ConsistencyHeader) == ConsistencyName.Stale)
            await error.WriteLineAsync(
                $"This value may be stale: it is the node's state at index {HeaderOf(answer, ApiNames.IndexHeader)}, and later "
                + "writes may be missing.", CancellationToken.None).ConfigureAwait(false);
        return answer;
    }

    /// <summary>Returns a header of a response; null if it is missing.</summary>
    public static string? HeaderOf(HttpResponseMessage answer, string name) =>
        answer.Headers.TryGetValues(name, out var values) ? string.Join(',', values) : null;

    /// <summary>Sends a GET request and parses the JSON response.</summary>
    /// <returns>The parsed response and its text.</returns>
    /// <exception cref="CommandFailedException">The request failed.</exception>
    public async Task<(T Answer, string Text)> GetAsync<T>(string path, CancellationToken cancellationToken)
    {
        var text = await SendAsync(HttpMethod.Get, path, cancellationToken).ConfigureAwait(false);
        return (Parse<T>(text), text);
    }

    /// <summary>Sends a GET request for a streamed body.</summary>
    /// <param name="path">The path.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <param name="timeout">How long the node may take to begin its response; null for the usual time.</param>
    /// <returns>A successful response whose body is still arriving.</returns>
    /// <exception cref="CommandFailedException">The request failed.</exception>
    public async Task<HttpResponseMessage> OpenAsync(
        string path, CancellationToken cancellationToken, TimeSpan? timeout = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        return await SendAsync(request, HttpCompletionOption.ResponseHeadersRead, timeout ?? Timeout, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Sends a request.</summary>
    /// <returns>A successful response with its complete body.</returns>
    /// <exception cref="CommandFailedException">The request failed.</exception>
    public Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken, TimeSpan? timeout = null) =>
        SendAsync(request, HttpCompletionOption.ResponseContentRead, timeout ?? Timeout, cancellationToken);

    /// <summary>Sends a write, and parses the JSON response.</summary>
    /// <returns>The parsed response and its text.</returns>
    /// <exception cref="CommandFailedException">The request failed.</exception>
    public async Task<(T Answer, string Text)> WriteAsync<T>(
        HttpMethod method, string path, HttpContent? content, string? idempotencyKey, CancellationToken cancellationToken,
        TimeSpan? timeout = null)
    {
        using var request = new HttpRequestMessage(method, path) { Content = content };
        if (idempotencyKey is not null) request.Headers.Add(ApiNames.IdempotencyKeyHeader, idempotencyKey);
        using var answer = await SendAsync(request, cancellationToken, timeout).ConfigureAwait(false);
        var text = await answer.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false);
        return (Parse<T>(text), text);
    }

    private async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, HttpCompletionOption completion, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var outcome = await _nodes.SendAsync(new Attempts(this, request, completion, timeout), cancellationToken)
            .ConfigureAwait(false);
        if (outcome.Failure is { IsUnknownPath: true } && (IsOfTransaction(request) || IsOfLeaseOrLock(request)))
            throw new CommandFailedException($"{Node.Authority}: {Answer.Unsupported}");
        if (outcome.Failure is { } failure) throw failure;
        _untried = 0;
        return outcome.Response!;
    }

    private NodeEndpoint Connect(Uri node, bool isLast)
    {
        var http = ClientCredentials.Connect(node, _variables, isLast ? null : ConnectTimeout);
        http.BaseAddress = new UriBuilder(node) { Path = $"{node.AbsolutePath.TrimEnd('/')}/", Query = "" }.Uri;
        http.Timeout = System.Threading.Timeout.InfiniteTimeSpan;
        return new NodeEndpoint(node, http);
    }

    /// <summary>A POST that a node has passed on may take effect although the node has given up waiting.</summary>
    private static bool MayRepeat(HttpRequestMessage request, CommandFailedException failure) =>
        failure.ExitCode == ExitCode.NotReachable
        || (failure.IsUnavailable && (request.Method == HttpMethod.Get || IsOfKey(request) || IsOfLeaseOrLock(request)));

    private static bool IsOfKey(HttpRequestMessage request) =>
        request.RequestUri!.OriginalString.Contains("/kv/", StringComparison.Ordinal) || IsOfTransaction(request);

    private static bool IsOfTransaction(HttpRequestMessage request) => request.RequestUri!.OriginalString == "/api/txn";

    private static bool IsOfLeaseOrLock(HttpRequestMessage request) => AreaOf(request) is "leases" or "locks";

    /// <summary>A message can be sent only once. The content stays that of the original.</summary>
    public static HttpRequestMessage CopyOf(HttpRequestMessage request, Uri url)
    {
        var copy = new HttpRequestMessage(request.Method, url) { Content = request.Content };
        foreach (var (name, values) in request.Headers.NonValidated) copy.Headers.TryAddWithoutValidation(name, values);
        return copy;
    }

    /// <summary>Parses JSON of the API.</summary>
    /// <exception cref="CommandFailedException">The text is not a response of a node.</exception>
    public T Parse<T>(string json)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(json, Json) ?? throw NoNode();
        }
        catch (JsonException)
        {
            throw NoNode();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _nodes.Dispose();

    /// <summary>Maps a default path to this node, relative to its dashboard.</summary>
    private Uri Here(string path)
    {
        const string Usual = $"{ApiOptions.DefaultPrefix}/";
        var own = path.StartsWith(Usual, StringComparison.Ordinal) ? $"{_prefix}/{path[Usual.Length..]}" : path;
        if (Group is not null)
            own += $"{(own.Contains('?', StringComparison.Ordinal) ? '&' : '?')}group={Uri.EscapeDataString(Group)}";
        return new Uri(own.TrimStart('/'), UriKind.Relative);
    }

    private async Task<CommandFailedException> RefusalAsync(
        HttpRequestMessage request, HttpResponseMessage answer, CancellationToken cancellationToken)
    {
        var status = (int)answer.StatusCode;
        if (answer.Content.Headers.ContentType?.MediaType != "application/problem+json")
        {
            // A proxy that lost its node responds like this, and the node may have applied the write.
            var isKnown = status < StatusCodes.Status500InternalServerError || request.Method == HttpMethod.Get;
            return isKnown
                ? new CommandFailedException(
                    NotOffered(request, status) ?? $"{Node} responded with status {status} and no reason. Is it a raft node?")
                {
                    IsUnknownPath = status == StatusCodes.Status404NotFound,
                }
                : new CommandFailedException(
                    $"{Node} responded with status {status} and no reason{Fate(request)}.", ExitCode.OutcomeUnknown);
        }

        var body = await answer.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false);
        var problem = Parse<ProblemDetails>(body);
        if (status == StatusCodes.Status401Unauthorized)
            return new CommandFailedException(ClientCredentials.Refusal(problem.Detail, _variables));
        var isUnknown = problem.Detail is null || (problem.Title == ApiNames.UnknownPath && AreaOf(request) == "placement");
        return new CommandFailedException(
            (isUnknown ? NotOffered(request, status) : null) ?? problem.Detail ?? problem.Title
                ?? $"the node responded with status {status}",
            problem.Title == ApiNames.OutcomeUnknown ? ExitCode.OutcomeUnknown : CodeOf(status))
        {
            IsUnavailable = status == StatusCodes.Status503ServiceUnavailable,
            IsBusy = problem.Title == ApiNames.NotPossibleNow,
            IsNotImplemented = status == StatusCodes.Status501NotImplemented,
            IsForbidden = status == StatusCodes.Status403Forbidden,
            IsNotFound = status == StatusCodes.Status404NotFound,
            IsUnknownPath = status == StatusCodes.Status404NotFound
                && (problem.Detail is null || problem.Title == ApiNames.UnknownPath),
        };
    }

    /// <summary>A service maps most routes only with an option, and ASP.NET Core refuses the others without a reason.</summary>
    private string? NotOffered(HttpRequestMessage request, int status)
    {
        var reads = request.Method == HttpMethod.Get;
        var options = AreaOf(request) switch
        {
            "doctor" or "actors" => "Diagnostics",
            "backup" or "receipts" => "AllowChanges",
            "placement" => reads ? "AllGroups" : "AllGroups and AllowChanges",
            "kv" or "changes" => reads ? "IsKeyValueStore" : "IsKeyValueStore and AllowChanges",
            _ => reads ? null : "AllowChanges",
        };
        return options is not null && status is StatusCodes.Status404NotFound or StatusCodes.Status405MethodNotAllowed
            ? $"{Node} does not offer this. The URL of a service ends with the path of its API, usually /raft. A service that "
                + $"calls MapRaft must set {options} there."
                + (options.EndsWith("AllowChanges", StringComparison.Ordinal)
                    ? " With UseRaft, set Raft:Api:AllowChanges to true."
                    : "")
            : null;
    }

    private static string? AreaOf(HttpRequestMessage request) =>
        request.RequestUri!.OriginalString.Split('/', '?') is ["", "api", var area, ..] ? area : null;

    private CommandFailedException Unreachable(HttpRequestMessage request, HttpRequestException e)
    {
        if (e.HttpRequestError == HttpRequestError.SecureConnectionError)
            return new CommandFailedException(
                $"there is no secure connection to {Node} ({e.GetBaseException().Message}). Set RAFT_CERTS to a folder with "
                + "the cluster's ca.pem; a node on loopback uses http:// by default.",
                ExitCode.NotReachable);
        var hint = Node.Scheme == Uri.UriSchemeHttp ? " If the node uses HTTPS, address it with https://." : "";
        var neverSent = e.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError;
        return neverSent
            ? new CommandFailedException(
                $"no node responds at {Node} ({e.Message}). Start one with 'raft dev', or name another one with {_option} URL.",
                ExitCode.NotReachable)
            : new CommandFailedException(
                $"the connection to {Node} broke ({e.Message}){Fate(request)}.{hint}", CodeOf(request));
    }

    /// <summary>Returns the exit code for a request that was sent but got no response.</summary>
    private static int CodeOf(HttpRequestMessage request) =>
        request.Method == HttpMethod.Get ? ExitCode.NotReachable : ExitCode.OutcomeUnknown;

    private static int CodeOf(int status) => status is StatusCodes.Status429TooManyRequests
        or StatusCodes.Status503ServiceUnavailable or StatusCodes.Status504GatewayTimeout
        ? ExitCode.NotNow
        : ExitCode.Failed;

    private CommandFailedException NoNode() => new($"{Node} sent an invalid response. Is it a raft node?");

    /// <summary>
    /// Describes the outcome of a request without a response. It is unknown, unless the request changes nothing.
    /// </summary>
    private static string Fate(HttpRequestMessage request) =>
        request.Method == HttpMethod.Get ? ""
        : IsOfKey(request) ? "; the write may or may not have been applied. Read the key before you repeat it"
        : "; the request may or may not have been carried out. "
            + $"Check raft {CommandThatShows(request)} before you repeat it";

    private static string CommandThatShows(HttpRequestMessage request) =>
        IsOfLeaseOrLock(request) ? "lease list"
        : request.RequestUri!.OriginalString.StartsWith("/api/messages/", StringComparison.Ordinal) ? "messages"
        : AreaOf(request) == "kinds" ? "kinds"
        : AreaOf(request) == "workflows" ? "workflows"
        : "status";

    private sealed record Outcome(HttpResponseMessage? Response, CommandFailedException? Failure);

    /// <summary>A command tries each node once, and a failure becomes its message and exit code.</summary>
    private sealed class Attempts(NodeApi api, HttpRequestMessage request, HttpCompletionOption completion, TimeSpan limit)
        : IAttempts<Outcome>
    {
        public TimeSpan Limit => limit;

        public HttpCompletionOption Completion => completion;

        public HttpRequestMessage NewRequest(Uri node) => CopyOf(request, api.Here(request.RequestUri!.OriginalString));

        public async Task<Outcome> ReadAsync(HttpResponseMessage response, CancellationToken cancellationToken)
        {
            if (response.IsSuccessStatusCode) return new(response, null);
            using (response) return new(null, await api.RefusalAsync(request, response, cancellationToken).ConfigureAwait(false));
        }

        public Outcome Broken(HttpRequestException failure) => new(null, api.Unreachable(request, failure));

        public Outcome Late(bool mayBeSent) => new(null, mayBeSent
            ? new($"{api.Node} did not respond within {limit.TotalSeconds} s{Fate(request)}.", CodeOf(request))
            : new($"{api.Node} accepts no connection.", ExitCode.NotReachable));

        public bool LeavesNode(Outcome? outcome) =>
            api._untried > 0 && outcome?.Failure is { } failure && MayRepeat(request, failure);

        public TimeSpan? PauseAfter(Outcome outcome, Uri node, Uri next)
        {
            if (!LeavesNode(outcome)) return null;
            api._untried--;
            var state = outcome.Failure!.IsUnavailable ? "unavailable" : "unreachable";
            api.OnFailover?.Invoke($"{node} is {state}; trying {next}.");
            return TimeSpan.Zero;
        }
    }
}

/// <summary>A command failed. The message is one line for the user.</summary>
/// <param name="message">What went wrong and what to do.</param>
/// <param name="exitCode">The exit code of the command.</param>
internal sealed class CommandFailedException(string message, int exitCode = ExitCode.Failed) : Exception(message)
{
    /// <summary>The exit code of the command.</summary>
    public int ExitCode { get; } = exitCode;

    /// <summary>Whether the node responded that it can't serve now.</summary>
    public bool IsUnavailable { get; init; }

    /// <summary>Whether the leader responded that it must finish something else first.</summary>
    public bool IsBusy { get; init; }

    /// <summary>Whether the node responded that something does not exist.</summary>
    public bool IsNotFound { get; init; }

    /// <summary>Whether the token does not allow this.</summary>
    public bool IsForbidden { get; init; }

    /// <summary>Whether the server can't do this, although another one may.</summary>
    public bool IsNotImplemented { get; init; }

    /// <summary>Whether there is no such path at the node, because it does not have this part of the API.</summary>
    public bool IsUnknownPath { get; init; }
}
