using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Remote.Addresses;

namespace Raft.Actors.Remote;

/// <summary>Lets the processes of a service find each other.</summary>
public static class RaftDiscoveryExtensions
{
    private const string Tcp = "akka.remote.dot-netty.tcp";

    private static readonly Config Defaults =
        ConfigurationFactory.FromResource("Raft.Actors.Remote.discovery.conf", typeof(RaftDiscoveryExtensions).Assembly);

    /// <summary>
    /// Keeps the process in an Akka cluster with the processes that Akka.Discovery lists under a name. By default that is a DNS
    /// name with one address per process, as Compose and a headless Kubernetes service provide. Raft takes only addresses from
    /// that cluster, so give the groups <c>BootstrapExpect</c> instead of <c>Members</c>.
    /// </summary>
    /// <remarks>
    /// Call it in all processes, before or after the other methods. Akka.Remote listens on port 4053 of the address that leads
    /// to the others, unless <c>WithRemoting</c> sets another. No process is downed only because it is silent. One that was
    /// downed, or that finds a larger Akka cluster than its own, stops its host, so run it with a restart policy. The host's
    /// start throws a <see cref="RaftConfigurationException"/> if the method or the address can't be used.
    /// </remarks>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="serviceName">The name to look up, without a port.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <exception cref="ArgumentException"><paramref name="serviceName"/> is empty.</exception>
    /// <exception cref="RaftConfigurationException">The method was called before.</exception>
    public static AkkaConfigurationBuilder WithRaftDiscovery(
        this AkkaConfigurationBuilder builder, string serviceName, Action<RaftDiscoveryOptions>? configure = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(serviceName);
        if (builder.Setups.OfType<DiscoverySetup>().Any())
            throw new RaftConfigurationException("WithRaftDiscovery is called twice; call it once.");
        var options = new RaftDiscoveryOptions();
        configure?.Invoke(options);
        var membership = new ServiceMembership(serviceName.Trim(), options);
        return builder
            .AddSetup(new DiscoverySetup(membership.Recall))
            .WithActorRefProvider(ProviderSelection.Cluster.Instance)
            .AddHocon("akka.actor.provider = cluster", HoconAddMode.Prepend)
            .AddHocon(Defaults, HoconAddMode.Append)
            .WithOwnAddress(serviceName.Trim(), options)
            .AddStartup((system, _) => membership.Start(system));
    }

    private static AkkaConfigurationBuilder WithOwnAddress(
        this AkkaConfigurationBuilder builder, string name, RaftDiscoveryOptions options)
    {
        var config = builder.Configuration.GetOrElse(Config.Empty);
        builder.AddHocon($"{Tcp}.port = {LocalAddress.DefaultPort}", HoconAddMode.Append);
        if (config.GetString($"{Tcp}.hostname") is { Length: > 0 }) return builder;
        var isInDns = ServiceMembership.UsesDns(config, options) && Uri.CheckHostName(name) != UriHostNameType.Unknown;
        var (own, _) = LocalAddress.Choose(isInDns ? [new HostPort(name, LocalAddress.DefaultPort)] : [], port: 0);
        return builder.AddHocon($"{Tcp}.hostname = {HoconText.Quoted(own.Host.Trim('[', ']'))}", HoconAddMode.Append);
    }
}
