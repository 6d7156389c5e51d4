using System.Security.Claims;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Features.Authentication;
using Raft.ReplicatedActors.Requests;

namespace Raft.Hosting.Web;

/// <summary>
/// The user of one web request, for the calls of actors that it makes. Those may run in parallel, so they don't read
/// <see cref="HttpContext.User"/>, which changes the context and is not thread-safe. Thread-safe.
/// </summary>
internal sealed class WebUser(IFeatureCollection features)
{
    private readonly Lock _lock = new();
    private IFeatureCollection? _features = features;
    private ClaimsPrincipal? _last;

    /// <summary>The server reuses its contexts, so work that outlives a request keeps the user with whom that ended.</summary>
    public static async Task PassAsync(HttpContext http, RequestDelegate next)
    {
        var user = new WebUser(http.Features);
        RequestContext.FindUserWith(user.Find);
        try
        {
            await next(http).ConfigureAwait(false);
        }
        finally
        {
            user.End();
        }
    }

    private ClaimsPrincipal? Find()
    {
        lock (_lock) return _features is null ? _last : _features.Get<IHttpAuthenticationFeature>()?.User;
    }

    private void End()
    {
        lock (_lock) (_last, _features) = (Find(), null);
    }
}
