using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>
/// Requests of scripts, probes and scrapers that pass the guard against pages of other sites, because no page can make a browser
/// send them.
/// </summary>
internal static class ProgramRequests
{
    /// <summary>
    /// Returns whether a program sent a POST without a body. A browser names the origin of every POST, except that old ones
    /// omit it for forms; and a form always has a content type.
    /// </summary>
    public static bool IsEmptyPost(HttpRequest request) =>
        !MayHaveBody(request) && !NamesOrigin(request.Headers) && (request.ContentType is null || !IsBrowser(request.Headers));

    /// <summary>Returns whether a program asks for metrics or health.</summary>
    public static bool IsMonitoring(HttpContext context) =>
        context.GetEndpoint() is RouteEndpoint { RoutePattern.RawText: "/metrics" or "/health/live" or "/health/ready" }
        && !NamesOrigin(context.Request.Headers)
        && !IsBrowser(context.Request.Headers);

    public static bool MayHaveBody(HttpRequest request) =>
        request.ContentLength != 0 && request.HttpContext.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody != false;

    private static bool NamesOrigin(IHeaderDictionary headers) =>
        headers.ContainsKey(HeaderNames.Origin) || headers.ContainsKey("Sec-Fetch-Site");

    /// <summary>Some browsers let a script replace the user agent. A script can change the language, but not remove it.</summary>
    private static bool IsBrowser(IHeaderDictionary headers) =>
        headers.ContainsKey(HeaderNames.AcceptLanguage)
        || $"{headers.UserAgent}".StartsWith("Mozilla/", StringComparison.Ordinal);
}
