using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;
using Raft.Actors.Configuration;
using Raft.Actors.Telemetry;
using Raft.Hosting.Settings;
using Raft.Hosting.Web;

namespace Raft.Hosting;

/// <summary>Makes an application a node of a replicated service.</summary>
[SuppressMessage("ApiDesign", "RS0026", Justification = "The overloads extend unrelated builders.")]
public static class RaftHostExtensions
{
    /// <summary>The time that the host gives its other services to stop, after the node has handed its data over.</summary>
    private static readonly TimeSpan StopMargin = TimeSpan.FromSeconds(20);

    /// <summary>
    /// Hosts the replicated actors of the application and of the projects that it references. Without settings, the process is
    /// one durable node that listens on loopback; the configuration section <c>Raft</c> makes it a node of a cluster, or a client
    /// (docs/hosting.md). Outside Development, a node needs an absolute path in <c>Raft:Data</c>. A web application also gets the
    /// dashboard, health checks, and problem details for failed calls.
    /// </summary>
    /// <remarks>If the application has an ActorSystem of its own, call <c>AddAkka</c> first, and Raft runs in that.</remarks>
    /// <example>
    /// <code>builder.UseRaft(raft =&gt; raft.AddStateMachine&lt;Tickets&gt;("tickets").AddLocks());</code>
    /// </example>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <param name="builder">The application's builder. The settings are read again when it builds the host.</param>
    /// <param name="configure">Adds more than the actors, or sets their options; null for neither.</param>
    /// <exception cref="RaftConfigurationException">
    /// A setting is unknown or wrong, or there is nothing to host. If nobody catches it, the process prints only its sentence,
    /// and exits with 2.
    /// </exception>
    /// <exception cref="ReplicatedActors.ActorDefinitionException">An actor can't be used.</exception>
    public static TBuilder UseRaft<TBuilder>(this TBuilder builder, Action<RaftBuilder>? configure = null)
        where TBuilder : IHostApplicationBuilder
    {
        Add(builder.Services, builder.Configuration, builder.Environment, configure, DocumentTool.IsRunning);
        return builder;
    }

    /// <summary>Does the same for <c>Host.CreateDefaultBuilder</c>. It reads the configuration when the host is built.</summary>
    /// <param name="builder">The host's builder.</param>
    /// <param name="configure">Adds more than the actors, or sets their options; null for neither.</param>
    public static IHostBuilder UseRaft(this IHostBuilder builder, Action<RaftBuilder>? configure = null) =>
        builder.ConfigureServices((host, services) =>
            Add(services, host.Configuration, host.HostingEnvironment, configure, DocumentTool.IsRunning));

    /// <summary>
    /// Makes the application under test a sole node with an empty folder of its own, which is deleted with the host. So tests
    /// share no data, and can run in parallel.
    /// </summary>
    /// <param name="builder">The builder of a <c>WebApplicationFactory</c>, for an application that calls <c>UseRaft</c>.</param>
    public static IWebHostBuilder UseTemporaryRaftNode(this IWebHostBuilder builder) =>
        builder.ConfigureServices(services => services.TryAddSingleton<TemporaryNode>());

    internal static void Add(
        IServiceCollection services, IConfiguration configuration, IHostEnvironment environment, Action<RaftBuilder>? configure,
        bool isOnlyDescribed)
    {
        StartFailures.ReportBriefly();
        if (services.Any(service => service.ServiceType == typeof(ServiceSettings)))
            throw new RaftConfigurationException("UseRaft is called twice; call it once.");
        StraySettings.RequireWholeOptions(Environment.GetCommandLineArgs());
        // An application with an ActorSystem of its own may read these variables itself.
        if (ServiceSystem.AkkaOf(services) is null) StraySettings.RequireNoVariables(configuration);
        var root = environment.ContentRootPath;
        var settings = ServiceSettings.Read(configuration, root, isComplete: false);
        if (settings.IssueTo is not null && !settings.HasName && ServiceSystem.AkkaOf(services) is not null)
            throw new RaftConfigurationException("Certificates contain the name that AddAkka gets; give it as Raft:Name too.");
        if (settings.IssueTo is { } folder)
            CertificateIssue.RunAndExit(ServiceSettings.Read(configuration, root).WithLastingFolders(environment), folder);
        if (!isOnlyDescribed) ServicePreloading.Begin(settings);
        var raft = new RaftBuilder(services, settings, environment.ApplicationName);
        configure?.Invoke(raft);
        raft.Complete();
        services.AddSingleton(settings).AddSingleton(provider => new BuiltSettings(provider, settings, environment));
        if (isOnlyDescribed)
        {
            WebSetup.AddServicesTo(services);
            DocumentTool.AddUnstarted(services, () => ServiceSystem.AddTo(services, settings.Name, raft));
            return;
        }

        ServiceSystem.AddTo(services, settings.Name, raft);
        WebSetup.AddTo(services, raft);
        RaftLogger.KeepFormerLevels(services);
        services.ConfigureOpenTelemetryMeterProvider(metrics => metrics.AddMeter(RaftTelemetry.Name));
        services.ConfigureOpenTelemetryTracerProvider(traces => traces.AddSource(RaftTelemetry.Name));

        // A host reads its options when it is built, so that is also when a wrong setting is refused.
        services.AddOptions<HostOptions>().PostConfigure<BuiltSettings>((host, built) =>
        {
            raft.Require(built.Value);
            var drain = built.Value.DrainTime;
            if (drain > TimeSpan.Zero) host.ShutdownTimeout = AtLeast(host, drain + StopMargin);
        });
    }

    private static TimeSpan AtLeast(HostOptions host, TimeSpan time) =>
        host.ShutdownTimeout > time || host.ShutdownTimeout == Timeout.InfiniteTimeSpan ? host.ShutdownTimeout : time;
}
