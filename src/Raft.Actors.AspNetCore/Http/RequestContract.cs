using System.Text.Unicode;
using System.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;
using Microsoft.OpenApi;
using Raft.Actors.AspNetCore.Api;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>
/// Refuses a request with an option that its route does not document. The route would ignore the option, and so delete in spite
/// of <c>?dryRun=true</c>, or list all keys for <c>?prefx=a/</c>. Of a read, only the parameters are checked.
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
    private readonly bool _isRead;

    private RequestContract(RouteDocument document, IEnumerable<OpenApiParameter> shared, bool isRepeatable, bool isRead)
    {
        var names = document.Parameters.Concat(shared).DistinctBy(p => (p.In, p.Name)).ToLookup(p => p.In, p => p.Name!);
        (_document, _body, _isRead) = (document, new BodyContract(document.JsonBody), isRead);
        (_parameters, _headers) = ([.. names[ParameterLocation.Query]], [.. names[ParameterLocation.Header]]);

        // Clients send their cluster with every request, and some send an idempotency key with every write.
        _acceptedHeaders = [.. _headers, ApiNames.ClusterHeader];
        if (isRepeatable) _acceptedHeaders = [.. _acceptedHeaders, ApiNames.IdempotencyKeyHeader];
    }

    /// <summary>Adds the check to a change, or a read with parameters. As a filter, it follows the checks of access.</summary>
    /// <param name="endpoint">The route. Its metadata has the parameters that it shares with others.</param>
    /// <param name="document">Its documentation.</param>
    /// <returns>Whether the route has got the check.</returns>
    public static bool TryEnforce(EndpointBuilder endpoint, RouteDocument document)
    {
        string[] methods = [.. endpoint.Metadata.OfType<IHttpMethodMetadata>().SelectMany(known => known.HttpMethods)];
        var isRead = methods.All(method => HttpMethods.IsGet(method) || HttpMethods.IsHead(method));
        if (isRead && !document.Parameters.Any(parameter => parameter.In == ParameterLocation.Query)) return false;
        var isRepeatable = document.IsRepeatable || !methods.Any(HttpMethods.IsPost);
        var contract = new RequestContract(document, endpoint.Metadata.OfType<OpenApiParameter>(), isRepeatable, isRead);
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
        if (_isRead) return next(context);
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
            // The dashboard names its selected group in every read, also of what the groups share. jQuery adds _ to
            // get past caches.
            if (_isRead && name is "group" or "_") continue;
            if (!_parameters.Contains(name, StringComparer.OrdinalIgnoreCase)) throw Unknown("parameter", name);
            if (!_isRead) RequireOneValue("parameter", name, values);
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
