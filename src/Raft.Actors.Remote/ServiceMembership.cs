using System.Net;
using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Discovery;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Inspection;
using Raft.Actors.Remote.Addresses;
using Raft.Actors.Remote.Joining;
using NodeDirectory = Raft.Actors.Membership.NodeDirectory;

namespace Raft.Actors.Remote;

/// <summary>Keeps a process of a service in the Akka cluster of the processes that Akka.Discovery lists.</summary>
/// <param name="name">The name of <c>WithRaftDiscovery</c>.</param>
/// <param name="options">Its options.</param>
internal sealed class ServiceMembership(string name, RaftDiscoveryOptions options)
{
    private readonly Lock _lock = new();
    private (KnownMembers, KnownNames)? _known;

    /// <summary>Returns whether the name is one in DNS.</summary>
    public static bool UsesDns(Config config, RaftDiscoveryOptions options) => MethodOf(config, options) == DnsDiscovery.Method;

    /// <summary>Tells a directory where the nodes were last seen.</summary>
    public void Recall(ActorSystem system, NodeDirectory directory)
    {
        if (KnownOf(system) is not var (members, names)) return;
        names.Guard(directory);
        foreach (var member in members.Nodes) directory.PutIfNew(member);
    }

    /// <summary>Begins to join.</summary>
    /// <exception cref="RaftConfigurationException">The method or the address can't be used.</exception>
    public void Start(ActorSystem system)
    {
        var cluster = Cluster.Get(system);
        var self = HostPort.Of(cluster.SelfAddress);
        if (Objection(cluster, self) is { } why) throw Refusal(why);
        var processes = new DiscoveredProcesses(Load(system), new Lookup(name, options.PortName), self, LogOf(system));
        if (KnownOf(system)?.Members is { } known)
            system.ActorOf(ActorProps.Create(() => new KnownMembersWriter(known)), "raft-known-members");
        var joining = new JoiningOptions { Seeds = [], Discovered = processes, Names = KnownOf(system)?.Names };
        _ = StopAtEndAsync(system, AkkaMembership.Join(system, joining));
    }

    /// <summary>Returns the processes that this one saw last; null if it has no folder to keep them in.</summary>
    private (KnownMembers Members, KnownNames Names)? KnownOf(ActorSystem system)
    {
        if (JournalSetup.FolderOf(system) is not { } folder) return null;
        var self = HostPort.Of(Cluster.Get(system).SelfAddress);
        lock (_lock)
        {
            if (_known is not null) return _known;
            var members = KnownMembers.Read(
                Path.Combine(folder, KnownMembers.FileName), text => LogOf(system).Warning("{Warning}", text));
            return _known = (members, new KnownNames(folder, members, self));
        }
    }

    private static ILoggingAdapter LogOf(ActorSystem system) => Logging.GetLogger(system, typeof(ServiceMembership));

    private static RaftConfigurationException Refusal(string why, Exception? cause = null) =>
        new($"WithRaftDiscovery: {why}", cause);

    /// <summary>The default of Akka.Discovery is a placeholder.</summary>
    private static string MethodOf(Config config, RaftDiscoveryOptions options) =>
        (options.Method ?? config.GetString("akka.discovery.method")) is { Length: > 0 } method and not "<method>"
            ? method
            : DnsDiscovery.Method;

    /// <summary>
    /// Akka.Hosting can't replace an ActorSystem. It stops the host when the system ends, and for this reason with an exit code
    /// that tells of a failure.
    /// </summary>
    private static async Task StopAtEndAsync(ActorSystem system, Task<Ending> ended)
    {
        var shutdown = CoordinatedShutdown.Get(system);
        var ending = await ended.ConfigureAwait(false);
        if (shutdown.ShutdownReason is not null || system.WhenTerminated.IsCompleted) return;
        LogOf(system).Warning("{Reason} It stops, and rejoins when it is restarted", ending.Reason);
        await shutdown.Run(CoordinatedShutdown.ClusterDowningReason.Instance).ConfigureAwait(false);
    }

    private string? Objection(Cluster cluster, HostPort self)
    {
        if (!cluster.Settings.SeedNodes.IsEmpty) return "akka.cluster.seed-nodes is set, too. Remove the seed nodes.";
        if (self.IsAny) return $"Other processes can't connect to {self}. Give WithRemoting the address of this machine.";
        if (!UsesDns(cluster.System.Settings.Config, options)) return null;
        if (Uri.CheckHostName(name) == UriHostNameType.Unknown)
            return $"'{name}' is not a DNS name. Pass the name alone; WithRemoting sets the port.";
        return IPAddress.TryParse(self.Host, out _)
            ? null
            : $"DNS lists IP addresses, but this process advertises {self}. Give WithRemoting an IP address, or none.";
    }

    private ServiceDiscovery Load(ActorSystem system)
    {
        var method = MethodOf(system.Settings.Config, options);
        try
        {
            return Discovery.Get(system).LoadServiceDiscovery(method);
        }
        catch (Exception e) when (e is ArgumentException or System.Reflection.TargetInvocationException or IOException)
        {
            var why = e.GetBaseException().Message.Split('\n')[0].TrimEnd('.', ' ');
            throw Refusal($"The method {method} can't be loaded ({why}). Check akka.discovery.{method} and its package.", e);
        }
    }
}
