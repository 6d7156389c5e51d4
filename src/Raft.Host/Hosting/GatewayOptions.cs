using Raft.Actors.Protocol;
using Raft.Actors.Remote.Addresses;
using Raft.Host.Api;
using Raft.Programs.Addresses;
using Raft.Programs.Configuration;
using Raft.Programs.Logging;
using Raft.Programs.Security;

namespace Raft.Host.Hosting;

/// <summary>The configuration of a gateway.</summary>
/// <param name="Cluster">The name of the ActorSystem, the same in all processes of a cluster.</param>
/// <param name="Http">The address on which HTTP listens.</param>
/// <param name="Api">The path and description of the HTTP API.</param>
/// <param name="Remote">The address that the nodes connect to, and the address to listen on.</param>
/// <param name="Seeds">The addresses through which to join the Akka cluster.</param>
/// <param name="Overrides">HOCON that overrides the files in <c>hocon/</c>.</param>
internal sealed record GatewayOptions(
    string Cluster, HostPort Http, ApiOptions Api, OwnAddress Remote, IReadOnlyList<HostPort> Seeds, string Overrides)
{
    /// <summary>The Raft cluster that an earlier ActorSystem of the process has learned; null if there is none.</summary>
    public ClusterId? Learned { get; init; }

    /// <summary>How the process protects its connections to the others.</summary>
    public PeerSecurity Security { get; init; } = new();

    /// <param name="read">Returns the value of a variable; null if it is not set.</param>
    /// <exception cref="BadVariableException">A value is missing or invalid. The message names the variable.</exception>
    public static GatewayOptions Read(Func<string, string?> read)
    {
        var variables = new Variables(read, ProgramLog.Warn);
        var seeds = variables.Parse("RAFT_SEED_NODES", HostPort.ParseList)
            ?? throw new BadVariableException(
                "RAFT_SEED_NODES is not set. A gateway finds the nodes through lighthouses or nodes, such as lighthouse:4053.");
        var security = PeerSecurity.Read(variables);
        var api = ApiEnvironment.Read(variables, ApiEnvironment.Listener(variables), security);

        // With certificates, the operator decides whether a gateway gets the root token.
        if (security.Folder is null) api = api.WithData(variables.Path("RAFT_DATA") ?? "data");
        return new GatewayOptions(
            variables.Cluster(),
            ApiEnvironment.Listener(variables),
            api,
            OwnAddress.Of(variables, seeds),
            seeds,
            RaftKeys.Overrides(variables) + variables.LogLevel())
        {
            Security = security,
        };
    }
}
