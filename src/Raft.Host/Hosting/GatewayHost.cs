using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Actors.Remote.Joining;
using Raft.Programs.Configuration;
using Raft.Programs.Hosting;

namespace Raft.Host.Hosting;

/// <summary>
/// A running <c>raft gateway</c>: an ActorSystem in the Akka cluster, a client, and the HTTP server. It stores no data.
/// </summary>
internal sealed class GatewayHost : IRunningSystem
{
    private readonly GatewayOptions _options;
    private readonly ActorSystem _system;
    private readonly RaftGateway _gateway;
    private readonly NodeServer _server;
    private readonly CancellationTokenSource _watches = new();
    private readonly Task<Ending> _succeeded;
    private readonly bool _isConfigured;

    private GatewayHost(
        GatewayOptions options, ActorSystem system, RaftGateway gateway, NodeServer server, Task<Ending> ended, bool isConfigured)
    {
        _options = options;
        _system = system;
        _gateway = gateway;
        _server = server;
        var life = LifeWatch.RunAsync(gateway.Inspection.FindFatalProblemAsync, LifeWatch.Interval, _watches.Token);
        _isConfigured = isConfigured;
        _succeeded = new SuccessorWatch(gateway, () => Learned).RunAsync(_watches.Token);
        Ended = Task.WhenAny(ended, life, _succeeded).Unwrap();
    }

    /// <inheritdoc/>
    public Task<Ending> Ended { get; }

    /// <summary>
    /// The options to restart the gateway, with the cluster that it has learned, unless another one has taken its place.
    /// </summary>
    public GatewayOptions Options => _options with { Learned = _succeeded.IsCompletedSuccessfully ? null : Learned };

    /// <summary>The cluster that the gateway has learned; null until then, and if it is configured.</summary>
    private ClusterId? Learned => _isConfigured ? null : _gateway.Cluster;

    /// <summary>The address of the HTTP server.</summary>
    public string Url => _server.Url;

    /// <summary>Starts the gateway. It responds immediately, and knows nodes once it has joined.</summary>
    /// <param name="options">The configuration.</param>
    /// <param name="former">The state that earlier ActorSystems of this process left.</param>
    /// <param name="tools">Tools to start with it; null for none.</param>
    /// <exception cref="StartupException">An address or the configuration can't be used.</exception>
    public static async Task<GatewayHost> StartAsync(GatewayOptions options, RestartInfo former, OperatorTools? tools = null)
    {
        options.Api.Security.RequireListeners(options.Http, options.Security);
        var learned = options.Learned is { } cluster ? $"raft.cluster-id = {HoconText.Quoted($"{cluster}")}\n" : "";
        var config = Hocon.Parse("the options", options.Overrides + learned + Hocon.Remote(options.Remote))
            .WithFallback(Hocon.Load("gateway.conf", "common.conf"))
            .WithFallback(RaftConfig.Reference);
        var system = ProcessTransport.StartSystem(
            options.Cluster, options.Remote, config, options.Security, options.Api, node: null);
        try
        {
            var gateway = new RaftGateway(system, ClusterDirectory.Start(system, known: []));
            var isConfigured = options.Learned is null && gateway.Cluster is not null;
            var client = gateway.CreateClient();
            tools?.Invoke(system, gateway, client);
            var api = ProcessTransport.Serve(options.Api, system, options.Security.Warning(options.Remote));
            var server = await NodeServer.StartAsync(gateway, () => client, options.Http, api).ConfigureAwait(false);
            var joining = new JoiningOptions
            {
                Seeds = options.Seeds,
                Through = former.Through,
                Moves = former.Moves,
                RaftCluster = () => Task.FromResult(gateway.Cluster?.Value),
            };
            return new GatewayHost(options, system, gateway, server, AkkaMembership.Join(system, joining), isConfigured);
        }
        catch
        {
            await ActorSystems.StopAsync(system).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Stops the server, leaves the Akka cluster, and stops the client and the ActorSystem.</summary>
    public async ValueTask DisposeAsync()
    {
        await _watches.CancelAsync().ConfigureAwait(false);
        await _server.DisposeAsync().ConfigureAwait(false);
        await ActorSystems.StopAsync(_system).ConfigureAwait(false);
        _watches.Dispose();
    }
}
