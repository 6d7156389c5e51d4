using System.Net.Sockets;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Remote.Addresses;
using Raft.Host.Api;
using Raft.Host.Http;
using Raft.Programs.Addresses;
using Raft.Programs.Configuration;

namespace Raft.Host.Hosting;

/// <summary>The HTTP server of a node or a gateway.</summary>
internal sealed class NodeServer(WebApplication app, ApiOptions options) : IAsyncDisposable
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The URL of the dashboard.</summary>
    public string Url => app.Urls.First() + options.BasePath;

    /// <summary>The URL of the API.</summary>
    public string Api => Url + options.Prefix;

    /// <summary>Starts the server for a node.</summary>
    /// <exception cref="AddressException">It can't listen on the address.</exception>
    public static Task<NodeServer> StartAsync(NodeHost node) => StartAsync(
        node.Group,
        () => node.Client,
        node.Options.Http,
        ProcessTransport.Serve(node.Options.Api, node.System, node.Options.Security.Warning(node.Options.Remote)));

    /// <summary>Starts the server for a group, with the arguments of <see cref="RaftApi.Build"/>.</summary>
    /// <exception cref="AddressException">It can't listen on the address.</exception>
    /// <exception cref="StartupException">It can't create its root token.</exception>
    public static async Task<NodeServer> StartAsync(
        IRaftGroup group, Func<IRaftClient> client, HostPort http, ApiOptions options, Action<IEndpointRouteBuilder>? more = null)
    {
        if (options.Security.RequiresTokens) options.Security.Root.Prepare();
        var app = RaftApi.Build(group, client, http, options, more);
        try
        {
            await app.StartAsync().ConfigureAwait(false);
            return new NodeServer(app, options);
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            await app.DisposeAsync().ConfigureAwait(false);
            throw Listening.HttpRefused(http, e);
        }
    }

    /// <summary>Stops the server. Requests in flight get a moment to complete.</summary>
    public async ValueTask DisposeAsync()
    {
        await app.StopAsync(StopTimeout).ConfigureAwait(false);
        await app.DisposeAsync().ConfigureAwait(false);
    }
}
