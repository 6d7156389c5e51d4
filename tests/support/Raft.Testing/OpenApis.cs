using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore;

namespace Raft.Testing;

/// <summary>APIs without tokens, for the tests that are about something else.</summary>
public static class OpenApis
{
    /// <summary>Calls <c>MapRaft</c> with <c>RequireTokens</c> off.</summary>
    public static IEndpointConventionBuilder MapOpenRaft(
        this IEndpointRouteBuilder endpoints, string pattern = "/raft", Action<RaftEndpointOptions>? configure = null) =>
        endpoints.MapRaft(pattern, options =>
        {
            options.RequireTokens = false;
            configure?.Invoke(options);
        });
}
