using System.Text.Unicode;
using System.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;
using Microsoft.OpenApi;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.AspNetCore.Compatibility;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>
/// Refuses a request that changes something if it has an option that its route does not document. The route would ignore the
/// option, and so make a change that the caller did not ask for, such as a deletion in spite of <c>?dryRun=true</c>.
/// </summary>
internal sealed class RequestContract
{
    /// <summary>When the response is 400, for routes that have no reason of their own.</summary>
    public const string Broken = "The request has an unknown parameter, field or precondition. Nothing was changed.";

    /// <summary>Proxies and libraries add headers of their own, so only those that begin like this count as options.</summary>
    private static readonly string[] OptionHeaders = ["If-", "Raft-", "Idempoten", "X-If-", "X-Raft-", "X-Idempoten"];

    private readonly RouteDocument _document;
    private readonly string[] _parameters;
    private readonly string[] _headers;
    private readonly string[] _acceptedHeaders;
    private readonly BodyContract _body;

    private RequestContract(RouteDocument document, IEnumerable<OpenApiParameter> shared, bool isRepeatable)
    {
        var names = document.Parameters.Concat(shared).DistinctBy(p => (p.In, p.Name)).ToLookup(p => p.In, p => p.Name!);
        (_document, _body) = (document, new BodyContract(document.JsonBody));
        (_parameters, _headers) = ([.. names[ParameterLocation.Query]], [.. names[ParameterLocation.Header]]);

        // Clients send their cluster with every request, and some send an idempotency key with every write.
        _acceptedHeaders = [.. _headers, ApiNames.ClusterHeader];
        if (isRepeatable) _acceptedHeaders = [.. _acceptedHeaders, ApiNames.IdempotencyKeyHeader];
    }

    /// <summary>Adds the check to a change or a strict read. As a filter, it runs after the checks of access.</summary>
    /// <param name="endpoint">The route. Its metadata has the parameters that it shares with others.</param>
    /// <param name="document">Its documentation.</param>
    /// <returns>Whether the route has got the check.</returns>
    public static bool TryEnforce(EndpointBuilder endpoint, RouteDocument document)
    {
        string[] methods = [.. endpoint.Metadata.OfType<IHttpMethodMetadata>().SelectMany(known => known.HttpMethods)];
        var isRead = methods.All(method => HttpMethods.IsGet(method) || HttpMethods.IsHead(method));
        if (isRead && !document.IsStrictRead) return false;
        var contract = new RequestContract(
            document, endpoint.Metadata.OfType<OpenApiParameter>(), document.IsRepeatable || !methods.Any(HttpMethods.IsPost));
        endpoint.FilterFactories.Add((_, next) => context => contract.CheckAsync(context, next));
        return true;
    }

    private static bool IsOption(string header)
    {
        foreach (var start in OptionHeaders)
        {
            if (header.StartsWith(start, StringComparison.OrdinalIgnoreCase)) return true;
        }

        return false;
    }

    private static void RequireOneValue(string kind, string name, StringValues values)
    {
        if (values.Count > 1) throw BadOption.Of(kind, $"{name} is given {values.Count} times. Use it once.");
        if (StringValues.IsNullOrEmpty(values)) throw BadOption.Of(kind, $"{name} is empty. Give it a value.");
    }

    private ValueTask<object?> CheckAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var request = context.HttpContext.Request;
        if (request.QueryString.HasValue) CheckQuery(request);
        if (_document.IsStrictRead) return next(context);
        CheckHeaders(request.Headers);
        return _document.Body is null && ProgramRequests.MayHaveBody(request) ? CheckBodyAsync(context, next) : next(context);
    }

    private void CheckQuery(HttpRequest request)
    {
        // ASP.NET Core would take such bytes for the text of their escapes.
        var query = request.QueryString.Value!;
        if (query.Contains('%', StringComparison.Ordinal) && !Utf8.IsValid(HttpUtility.UrlDecodeToBytes(query)))
            throw BadOption.Of("parameter", "The query is not valid UTF-8. Percent-encode its UTF-8 bytes.");
        foreach (var (name, values) in request.Query)
        {
            if (!_parameters.Contains(name, StringComparer.OrdinalIgnoreCase)) throw Unknown("parameter", name);
            if (!_document.IsStrictRead) RequireOneValue("parameter", name, values);
        }
    }

    private void CheckHeaders(IHeaderDictionary headers)
    {
        foreach (var (name, values) in headers)
        {
            if (!IsOption(name)) continue;
            if (!_acceptedHeaders.Contains(name, StringComparer.OrdinalIgnoreCase)) throw Unknown("header", name);

            // Several lines of If-Match are one list (RFC 9110 §5.3).
            var isList = name.Equals(HeaderNames.IfMatch, StringComparison.OrdinalIgnoreCase);
            RequireOneValue("header", name, isList ? values.ToString() : values);
        }
    }

    private async ValueTask<object?> CheckBodyAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var http = context.HttpContext;
        var json = await _document.ReadJson(http.Request, http.RequestAborted).ConfigureAwait(false);
        _body.Check(json.Span, name => Unknown("field", name));
        RequestBody.Keep(http.Request, json);
        return await next(context).ConfigureAwait(false);
    }

    /// <summary>The right name may be in the wrong place, so the suggestions come from all places.</summary>
    private RequestProblemException Unknown(string kind, string name) => BadOption.Unknown(
        "This request",
        kind,
        name,
        [
            .. _parameters.Select(known => ("parameter", known)),
            .. _body.Fields.Select(known => ("field", known)),
            .. _headers.Select(known => ("header", known)),
        ]);
}
