using Raft.Actors.AspNetCore.Access;
using Raft.Actors.AspNetCore.Dashboard;
using Raft.Actors.AspNetCore.Health;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Remote.Addresses;
using Raft.Actors.Remote.Signing;
using Raft.Host.Access;
using Raft.Host.Api;
using Raft.Host.Telemetry;
using Raft.Programs.Logging;

namespace Raft.Host.Http;

/// <summary>
/// The HTTP API and the dashboard of a node or a gateway. A process may serve several, each at its own address.
/// </summary>
internal static class RaftApi
{
    private const string Health = "/health";
    private const string HowToList = "list the name in RAFT_HTTP_HOSTS";
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Creates the API. <c>StartAsync</c> starts it and throws an <see cref="IOException"/> if the address is in use. The API
    /// reads no configuration files or variables of ASP.NET Core and leaves signals such as Ctrl+C to the caller.
    /// </summary>
    /// <param name="group">The node or the gateway. The caller stops it after the API.</param>
    /// <param name="client">Returns the current client; throws a <see cref="RequestProblemException"/> if there is none.</param>
    /// <param name="listener">
    /// The address to listen on, such as <c>127.0.0.1:8080</c>. Port 0 takes a free port, which <c>Urls</c> names after
    /// the start. With a host that is neither an IP address nor <c>localhost</c>, the API listens on all addresses.
    /// </param>
    /// <param name="options">The path and description of the API.</param>
    /// <param name="more">Maps additional routes under the prefix of the API.</param>
    public static WebApplication Build(
        IRaftGroup group, Func<IRaftClient> client, HostPort listener, ApiOptions options,
        Action<IEndpointRouteBuilder>? more = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions
        {
            ApplicationName = "raft",
            ContentRootPath = AppContext.BaseDirectory,
        });
        AddServer(builder, listener, options);
        builder.Services.AddRouting();
        NodeMetrics.Add(builder.Services, group);
        builder.Services.AddSingleton(group).AddSingleton<StatusViewRoutes>();
        builder.Services.AddHealthChecks().AddRaft(group);
        builder.Services.AddOpenApi(document => ServedDocument.Configure(document, options));
        builder.Services.ConfigureHttpJsonOptions(json => RaftJson.Configure(json.SerializerOptions));

        var api = builder.Build();
        var access = new AccessClient(client);
        var logins = options.Logins ?? new Logins(options.Time);
        var (tokens, audit) = (TokensOf(options, access, logins), AuditOf(options, access, api.Lifetime));
        Use(api, options, tokens, audit);
        var routes = api.MapGroup(options.Prefix).WithKnownProblems();
        new RaftRoutes
        {
            Group = () => group,
            Store = () => new KeyValueClient(client()),
            AllowChanges = true,
            MaxWatches = (options.MaxWatches, ApiEnvironment.MaxWatchesVariable),
        }.Map(routes);
        MapOperatorRoutes(routes, group, options);
        if (tokens is not null)
        {
            new AccessRoutes(access, tokens, options.Time).Map(routes, allowChanges: true);
            new LoginRoutes(logins, secret => tokens.FindAsync(secret, mayBeStale: true), audit, options.DashboardUrl)
                .Map(routes, open: routes);
        }

        more?.Invoke(routes);
        HealthRoutes.Map(api.MapGroup(Health), context => AccessGuard.SeesStatusAsync(context, tokens));
        DashboardRoutes.Map(api, new DashboardPage
        {
            Api = options.Prefix,
            Warning = options.Warning,
            Document = options.DocumentPath,
            Links = [.. options.DocsPath is { } docs ? [docs] : Array.Empty<string>(), options.DocumentPath, $"{Health}/ready"],
        });
        api.MapOpenApi(options.DocumentPath);
        NodeMetrics.Map(api);
        return api;
    }

    /// <summary>Maps the routes for operators with what is the program's: its variables and its keys.</summary>
    private static void MapOperatorRoutes(IEndpointRouteBuilder routes, IRaftGroup group, ApiOptions options)
    {
        var choice = new GroupChoice(() => group);
        var keys = options.Credentials is { } credentials ? new CertificateKeys(credentials) : null;
        new OperatorRoutes(choice).Map(routes);
        new ReceiptRoutes(choice, _ => keys, "RAFT_SIGN_LOG").Map(routes);
    }

    private static TokenCache? TokensOf(ApiOptions options, AccessClient access, Logins logins) => options.Security.RequiresTokens
        ? new TokenCache(access, options.Security.Root.Read, options.Time) { HashOfSecret = logins.TokenHashOf }
        : null;

    private static AuditTrail AuditOf(ApiOptions options, AccessClient access, IHostApplicationLifetime lifetime) =>
        new(access, ProgramLog.Factory, options.Time, lifetime.ApplicationStopping) { HasWrites = options.Security.AuditsWrites };

    /// <summary>What every request goes through.</summary>
    private static void Use(WebApplication api, ApiOptions options, TokenCache? tokens, AuditTrail audit)
    {
        var limits = api.Services.GetRequiredService<ClientLimits>();
        var byToken = tokens is null ? null : new TokenGuard(tokens, audit, limits.Count);
        var (guard, access) = (new OriginGuard(options.Hosts, HowToList), new AccessGuard(options, byToken, limits));
        if (options.Security.HasHttps || options.Security.MonitoringHasHttps)
            api.MapWhen(ProtocolSwitch.IsPlain, plain => new PlainHttp(options, limits).Configure(plain, guard));
        api.UsePathBase(options.BasePath);
        api.UseExceptionProblem();
        api.UseGetForHead();
        api.UseRouting();
        api.UseRoutingProblems(options);
        if (tokens is not null) api.Use(audit.WatchAsync);
        api.Use(guard.InvokeAsync);
        if (options.Security is not { RequiresTokens: false, MaxRate: 0, Monitoring: null }) api.Use(access.InvokeAsync);
        api.UseDocs(options);
        api.UseHeadAgain();
    }

    private static void AddServer(WebApplicationBuilder builder, HostPort listener, ApiOptions options)
    {
        builder.Services.AddSingleton(_ => new ClientLimits(options.Security));
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestBodySize = ServerLimits.MaxDrainedBytes;
            kestrel.Limits.MaxRequestLineSize = ServerLimits.MaxRequestLineBytes;
            kestrel.Limits.MaxConcurrentConnections = ServerLimits.MaxConnections;
            Listeners.Add(kestrel, listener, options);
        });

        // A socket's events already arrive on the thread pool. Kestrel would wake one more thread for the route, one to send.
        // And it would read a megabyte of each connection before a route has admitted the request.
        builder.WebHost.UseSockets(sockets =>
        {
            (sockets.UnsafePreferInlineScheduling, sockets.MaxReadBufferSize) = (true, ServerLimits.ReadAheadBytes);

            // After a failover all clients connect at once, and the kernel resets some that find the queue full.
            sockets.Backlog = ServerLimits.MaxConnections;
        });
        builder.Services.AddSingleton(ProgramLog.Factory);
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = StopTimeout);
        builder.Services.AddSingleton<IHostLifetime, CallersLifetime>();
    }

    /// <summary>Lets the caller start and stop the server; the default lifetime handles the signals of the process.</summary>
    private sealed class CallersLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
