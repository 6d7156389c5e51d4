using System.Net;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Remote;
using Akka.Serialization;

namespace Raft.Actors.Configuration;

/// <summary>
/// The rule that a process listens beyond loopback only with TLS, or with a setting that accepts the risk: whoever reaches
/// Akka.Remote can act as any node, and run code.
/// </summary>
internal static class RemotePort
{
    private const string Tcp = "akka.remote.dot-netty.tcp";
    private const string Insecure = "akka.remote.raft-insecure";

    public static bool IsLoopback(string host) => host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host.Trim('[', ']'), out var address) && IPAddress.IsLoopback(address));

    /// <summary>Returns why a process without TLS must not listen on a host; null if it may.</summary>
    /// <param name="host">The host; empty for all addresses.</param>
    /// <param name="secure">What gives the process TLS, as its user knows the settings.</param>
    /// <param name="insecure">The setting that lifts the rule.</param>
    public static string? WhyRefused(string host, string secure, string insecure) => IsLoopback(host)
        ? null
        : $"Without TLS, anybody who reaches {(host.Length > 0 ? host : "0.0.0.0")} could act as a node, and run code. {secure}; "
            + $"or if you trust the network, set {insecure}.";

    /// <summary>Returns why an ActorSystem with Akka.NET's transport must not listen; null if it may.</summary>
    public static string? WhyRefused(Config config) => config.GetBoolean(Insecure) || config.GetBoolean($"{Tcp}.enable-ssl")
        ? null
        : WhyRefused(HostIn(config), $"Call WithRaftTls in all processes, or set {Tcp}.enable-ssl", $"{Insecure} = on");

    /// <exception cref="RaftConfigurationException">The ActorSystem breaks the rule.</exception>
    public static void Require(ActorSystem system)
    {
        var config = system.Settings.Config;
        if (((ExtendedActorSystem)system).Provider is IRemoteActorRefProvider
            && config.GetStringList("akka.remote.enabled-transports", [Tcp]).Contains(Tcp)
            && !system.Settings.Setup.Get<CheckedPort>().HasValue
            && WhyRefused(config) is { } why)
            throw new RaftConfigurationException(why);
    }

    /// <summary>
    /// Refuses before Akka.Remote listens, when only the factory of the serializers sees the complete configuration. An
    /// application may replace that factory, so whatever starts later calls <see cref="Require"/> too. That also handles a
    /// missing host, which is usually the result of a wrong setting with a better error.
    /// </summary>
    public static AkkaConfigurationBuilder WithPortCheck(this AkkaConfigurationBuilder builder) =>
        builder.Setups.OfType<SerializationSetup>().Any() ? builder : builder.AddSetup(SerializationSetup.Create(system =>
        {
            if (HostIn(system.Settings.Config).Length > 0) Require(system);
            return [];
        }));

    private static string HostIn(Config config) => config.GetString($"{Tcp}.hostname") ?? "";
}

/// <summary>Says that the ActorSystem has Raft's TLS, or that its program has applied the rule by its own settings.</summary>
internal sealed class CheckedPort : Setup;
