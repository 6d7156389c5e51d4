using Akka.Actor;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Simulation.Network;

namespace Raft.Simulation.Clusters;

/// <summary>A machine with a client: the real actor behind <see cref="RaftClient"/>.</summary>
internal abstract class ClientMachine : Machine
{
    private readonly Endpoint _endpoint;

    /// <param name="group">The group.</param>
    /// <param name="name">The machine's name.</param>
    /// <param name="number">Its number among all machines.</param>
    /// <param name="firstContact">The node that the client contacts first; each client starts with a different one.</param>
    protected ClientMachine(SimulatedGroup group, string name, int number, int firstContact)
        : base(name, number, group.Number)
    {
        Group = group;
        FirstContact = firstContact;
        _endpoint = group.Network.Add(this, $"client-{group.Settings.Group}", () => Actor);
    }

    protected SimulatedGroup Group { get; }

    protected virtual IActorRef Actor => Process!.Root;

    protected virtual ClientSettings Settings => Group.Settings.Client;

    private int FirstContact { get; }

    public override Endpoint EndpointOf(IActorRef actor) => _endpoint;

    /// <summary>Looks for requests that have ended in this step.</summary>
    public abstract void Observe();

    public void Start()
    {
        var process = new NetworkedProcess(Group.World.NewProcessName(Name, out var number), number, [this], Group.Network);
        Process = process;
        Group.Loop.Add(process);
        process.Root = Group.System.ActorOf(ClientIn(process), process.Name);
    }

    protected Props ClientIn(NetworkedProcess process)
    {
        Func<string, IActorRef> resolve = path =>
            Group.Network.Find(path) is { } endpoint ? process.RefTo(endpoint) : ActorRefs.Nobody;
        var settings = Settings;
        (SimulatedNode Node, IActorRef Ref)[] nodes =
        [
            .. Group.Nodes.Skip(FirstContact % Group.Nodes.Count).Concat(Group.Nodes.Take(FirstContact % Group.Nodes.Count))
                .Select(node => (node, process.RefTo(node.SupervisorEndpoint))),
        ];

        // The client reads its contacts for each message, and they change with the members.
        (ClusterConfiguration? Members, IReadOnlyList<IActorRef> Refs) known = (null, []);
        IReadOnlyList<IActorRef> Contacts()
        {
            var members = Group.Observer.Cluster.CommittedMembers;
            if (!ReferenceEquals(members, known.Members))
                known = (members, [.. nodes.Where(contact => Group.IsContact(contact.Node)).Select(contact => contact.Ref)]);
            return known.Refs;
        }

        // Props compiles the expression of an argument at run time, unless it is a variable.
        Func<IReadOnlyList<IActorRef>> contacts = Contacts;
        var (kind, cluster) = (ContactKind.Named, new OwnCluster());
        if (process is HostProcess { Catalog: { } catalog })
        {
            (contacts, cluster) = (() => catalog.ContactsOf(Group), catalog.ClusterOf(Group));
            kind = Group.IsOfCatalog ? ContactKind.AllKnown : ContactKind.OwnNodeFirst;
        }

        return Props.Create(() => new RaftClientActor(contacts, resolve, settings, kind, cluster, null));
    }
}
