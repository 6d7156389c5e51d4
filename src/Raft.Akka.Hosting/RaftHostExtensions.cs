using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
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
    /// (docs/hosting.md). A web application also gets the dashboard, health checks, and problem details for failed calls.
    /// </summary>
    /// <remarks>If the application has an ActorSystem of its own, call <c>AddAkka</c> first, and Raft runs in that.</remarks>
    /// <example>
    /// <code>builder.UseRaft(raft =&gt; raft.AddStateMachine&lt;Tickets&gt;("tickets").AddLocks());</code>
    /// </example>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <param name="builder">The application's builder, whose configuration is complete.</param>
    /// <param name="configure">Adds more than the actors, or sets their options; null for neither.</param>
    /// <exception cref="RaftConfigurationException">
    /// A setting is unknown or wrong, or there is nothing to host. If nobody catches it, the process prints only its sentence,
    /// and exits with 2.
    /// </exception>
    /// <exception cref="ReplicatedActors.ActorDefinitionException">An actor can't be used.</exception>
    public static TBuilder UseRaft<TBuilder>(this TBuilder builder, Action<RaftBuilder>? configure = null)
        where TBuilder : IHostApplicationBuilder
    {
        Add(builder.Services, builder.Configuration, builder.Environment, configure);
        return builder;
    }

    /// <summary>Does the same for <c>Host.CreateDefaultBuilder</c>. It reads the configuration when the host is built.</summary>
    /// <param name="builder">The host's builder.</param>
    /// <param name="configure">Adds more than the actors, or sets their options; null for neither.</param>
    public static IHostBuilder UseRaft(this IHostBuilder builder, Action<RaftBuilder>? configure = null) =>
        builder.ConfigureServices((host, services) => Add(services, host.Configuration, host.HostingEnvironment, configure));

    private static void Add(
        IServiceCollection services, IConfiguration configuration, IHostEnvironment environment, Action<RaftBuilder>? configure)
    {
        StartFailures.ReportBriefly();
        if (services.Any(service => service.ServiceType == typeof(ServiceSettings)))
            throw new RaftConfigurationException("UseRaft is called twice; call it once.");
        var settings = ServiceSettings.Read(configuration, environment.ContentRootPath);
        if (settings.IssueTo is not null && !settings.HasName && ServiceSystem.AkkaOf(services) is not null)
            throw new RaftConfigurationException("Certificates contain the name that AddAkka gets; give it as Raft:Name too.");
        if (settings.IssueTo is { } folder) CertificateIssue.RunAndExit(settings, folder);
        ServicePreloading.Begin(settings);
        var raft = new RaftBuilder(services, settings, environment.ApplicationName);
        configure?.Invoke(raft);
        raft.Complete();
        ServiceSystem.AddTo(services.AddSingleton(settings), settings, raft);
        WebSetup.AddTo(services, settings, raft.ActorsName);
        services.ConfigureOpenTelemetryMeterProvider(metrics => metrics.AddMeter(RaftTelemetry.Name));
        services.ConfigureOpenTelemetryTracerProvider(traces => traces.AddSource(RaftTelemetry.Name));
        if (settings.DrainTime > TimeSpan.Zero)
            services.PostConfigure<HostOptions>(host => host.ShutdownTimeout = AtLeast(host, settings.DrainTime + StopMargin));
    }

    private static TimeSpan AtLeast(HostOptions host, TimeSpan time) =>
        host.ShutdownTimeout > time || host.ShutdownTimeout == Timeout.InfiniteTimeSpan ? host.ShutdownTimeout : time;
}
