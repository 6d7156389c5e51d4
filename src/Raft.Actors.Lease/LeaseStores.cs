using Akka.Actor;
using Akka.Cluster;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Lease.Holding;
using Raft.Actors.Membership;
using Raft.Client;

namespace Raft.Actors.Lease;

/// <summary>Connects an ActorSystem to the store of its leases.</summary>
internal static class LeaseStores
{
    /// <summary>
    /// Checks the address, and returns what connects to it. The resolver creates its lease while Akka.Cluster starts, when no
    /// group can start yet.
    /// </summary>
    /// <exception cref="RaftConfigurationException">The address can't be used.</exception>
    public static Func<LockStore> Prepare(ExtendedActorSystem system, StoreAddress address)
    {
        if (address.ConnectionString.Length > 0) return OverHttp(system, address.ConnectionString);
        if (HasNode(system, address)) return () => Of(RaftGroups.Get(system).GetClient(address.Group.Value));
        if (address.Contacts.Length == 0 && system.Provider is not IClusterActorRefProvider)
            throw RaftLeaseSettings.Refusal(
                "There is no store. Set Raft in a process with a node, and contacts or connection-string in any other.");
        if (!system.Settings.Config.HasPath("akka.actor.serializers.raft"))
            throw RaftLeaseSettings.Refusal("Add RaftLease.DefaultConfig() as a fallback when you create the ActorSystem.");
        return () => Of(ClientWithoutNode(system, address));
    }

    /// <summary>Returns whether this process runs the store's group.</summary>
    public static bool HasNode(ActorSystem system, StoreAddress address) =>
        address.ConnectionString.Length == 0
        && system.Settings.Setup.Get<RaftSetup>() is { HasValue: true } setup
        && setup.Value.Groups.Any(group => group.Id == address.Group);

    private static Func<LockStore> OverHttp(ActorSystem system, string connectionString)
    {
        try
        {
            var client = new RaftKeyValueClient(connectionString);
            system.RegisterOnTermination(client.Dispose);
            return () => new LockStore(
                client.AsCoordinationStore(),
                (key, revision, token) => client.DeleteAsync(key, revision, cancellationToken: token));
        }
        catch (ArgumentException e)
        {
            throw RaftLeaseSettings.Refusal(e.Message, e);
        }
    }

    private static LockStore Of(IRaftClient client)
    {
        var store = new KeyValueClient(client);
        return new LockStore(store.AsCoordinationStore(), LockStore.DeletionIn(store));
    }

    private static RaftClient ClientWithoutNode(ExtendedActorSystem system, StoreAddress address)
    {
        var groups = RaftGroups.Get(system);
        var (directory, kind) = address.Contacts.Length > 0
            ? (new NodeDirectory(RaftMember.ParseList(address.Contacts)), ContactKind.Listed)
            : (groups.Runtime.Starter.NodesOfCluster!, ContactKind.AllKnown);
        var settings = new ClientSettings(RaftConfig.ForGroup(system.Settings.Config, address.Group));
        var nodes = new GroupNodes(system, address.Group, directory, new OwnCluster(settings.ClusterId));
        return RaftClient.Create(system, () => [.. nodes.All], settings, kind, nodes.Cluster);
    }
}
