using System.Net;
using System.Net.Sockets;
using Akka.Hosting;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.ReplicatedActors.Hosting;

/// <summary>Connects a web tier or a console program to replicated actors that other processes host.</summary>
public static class ReplicatedActorsClientExtensions
{
    /// <summary>
    /// Gives this process an <see cref="IActorClient"/> without making it a node: it stores nothing, has no vote, and creates no
    /// actor, so it needs none of their services. It connects at the first call, and finds the leaders by itself.
    /// </summary>
    /// <remarks>
    /// The ActorSystem has the same name as that of the nodes, and the nodes must be able to connect to this process. If they
    /// call <c>WithRaftTls</c>, call it here too, and set its <c>ClientName</c>. After a restore or a recovery of the service,
    /// restart its clients: they never send requests to another cluster than the first.
    /// </remarks>
    /// <example>
    /// <code>
    /// builder.Services.AddAkka("bank", akka =&gt; akka
    ///     .WithRaftTls("certs", tls =&gt; tls.ClientName = "web")
    ///     .WithReplicatedActorsClient("accounts", client =&gt; client.Contacts = ["n1=10.0.0.1:4053", "n2=10.0.0.2:4053"]));
    /// builder.Services.AddReplicatedActors();
    /// </code>
    /// </example>
    /// <param name="builder">The ActorSystem's builder. If the process is a node of other groups, add those first.</param>
    /// <param name="name">The name that the nodes pass to <c>WithReplicatedActors</c>.</param>
    /// <param name="configure">Sets the contacts.</param>
    /// <exception cref="RaftConfigurationException">An option or the name is wrong, or the name is taken.</exception>
    public static AkkaConfigurationBuilder WithReplicatedActorsClient(
        this AkkaConfigurationBuilder builder, string name, Action<ReplicatedActorsClientOptions> configure)
    {
        var options = new ReplicatedActorsClientOptions();
        configure(options);
        var contacts = ContactsOf(name, options);
        var (host, port) = options.Address is null
            ? (HostTowards(contacts), 0)
            : HostAndPort.Read(options.Address) ?? throw Refusal($"The address '{options.Address}' is not HOST:PORT.");
        if (builder.Setups.OfType<ConnectedActorsSetup>().FirstOrDefault() is not { } setup)
            builder.AddSetup(setup = new ConnectedActorsSetup());
        if (!setup.Services.TryAdd(name, new ConnectedService(contacts, options.ToCatalog(), options.HandlerTimeout)))
            throw Refusal($"The name {name} is used twice.");
        var wasNode = builder.IsNode();
        return builder
            .AddHocon(RaftConfig.Serialization, HoconAddMode.Append)
            .AddHocon(RaftConfig.Hosting, HoconAddMode.Append)
            .AddHocon(
                $"akka.remote.dot-netty.tcp {{ hostname = {HoconText.Quoted(host.Trim('[', ']'))}, port = {port} }}",
                HoconAddMode.Append)
            .WithPortCheck()
            .StartActors((system, _) =>
            {
                RemotePort.Require(system);

                // The client's address would have replaced the one that the node has among the members.
                if (builder.IsNode() != wasNode) throw Refusal("Call it after WithRaft and WithReplicatedActors.");
                if (ActorSet.In(builder.Setups.OfType<RaftSetup>()).Any(hosted => hosted.Name == name))
                    throw Refusal($"This process hosts the actors {name}, so it has their client already. Remove the call.");
                ConnectedActors.Get(system);
            });
    }

    private static bool IsNode(this AkkaConfigurationBuilder builder) => builder.Setups.OfType<RaftSetup>().Any();

    private static RaftConfigurationException Refusal(string why) => new($"WithReplicatedActorsClient: {why}");

    private static IReadOnlyList<RaftMember> ContactsOf(string name, ReplicatedActorsClientOptions options)
    {
        try
        {
            _ = GroupId.Parse($"{name}-0");
            return RaftMember.ParseList(string.Join(',', options.Contacts)) is { Count: > 0 } contacts
                ? contacts
                : throw Refusal("There are no contacts. Set Contacts to the nodes, such as n1=10.0.0.1:4053.");
        }
        catch (FormatException e)
        {
            throw Refusal(e.Message);
        }
    }

    /// <summary>Connecting a UDP socket sends nothing; it only makes the system choose the interface.</summary>
    private static string HostTowards(IEnumerable<RaftMember> contacts)
    {
        foreach (var contact in contacts)
        {
            try
            {
                var host = contact.Host.Trim('[', ']');
                var addresses = IPAddress.TryParse(host, out var ip) ? [ip] : Dns.GetHostAddresses(host);
                if (addresses.MinBy(address => address.AddressFamily != AddressFamily.InterNetwork) is not { } target) continue;
                using var socket = new Socket(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
                socket.Connect(target, contact.Port);
                return $"{((IPEndPoint)socket.LocalEndPoint!).Address}";
            }
            catch (SocketException)
            {
                // The name of a container that is not running does not resolve.
            }
        }

        throw Refusal("No contact has a name that resolves and a route. Correct them, or set Address to that of this process.");
    }
}
