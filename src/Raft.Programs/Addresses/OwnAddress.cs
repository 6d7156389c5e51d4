using System.Net;
using System.Net.Sockets;
using Raft.Actors.Remote.Addresses;
using Raft.Programs.Configuration;

namespace Raft.Programs.Addresses;

/// <summary>
/// The address that other processes connect to. If it is not configured, it is an IP address: other processes resolve names, and
/// a process accepts only messages for the address that it advertises.
/// </summary>
/// <param name="Advertised">The address that other processes use. Port 0 stands for the port that is bound.</param>
internal sealed record OwnAddress(HostPort Advertised)
{
    /// <summary>The address to listen on if it differs, as behind NAT; otherwise null.</summary>
    public HostPort? Bind { get; init; }

    /// <summary>A line that says which address was chosen, and why; null if the address was configured.</summary>
    public string? Choice { get; init; }

    /// <summary>
    /// The address to listen on. A name may stand for an address that this machine does not have, as in containers; then it
    /// listens on all addresses.
    /// </summary>
    public HostPort Listening => Bind
        ?? (IPAddress.TryParse(Advertised.Host, out _) || Advertised.Host == "localhost"
            ? Advertised
            : Advertised with { Host = "0.0.0.0" });

    /// <summary>
    /// Reads <c>RAFT_REMOTE</c>, resolving its name, and <c>RAFT_REMOTE_BIND</c>. Without <c>RAFT_REMOTE</c> the address is the
    /// bound one, or else that of the interface that reaches the seed nodes.
    /// </summary>
    /// <param name="variables">The variables.</param>
    /// <param name="seeds">The seed nodes as configured.</param>
    /// <exception cref="BadVariableException">Other processes can't connect to the address, or the name does not
    /// resolve.</exception>
    public static OwnAddress Of(Variables variables, IReadOnlyList<HostPort> seeds)
    {
        var bind = BindOf(variables);
        var written = variables.Parse("RAFT_REMOTE", text => Resolve(HostPort.ParseReachable(text)))
            ?? (bind is { IsAny: false } ? Resolve(bind) : null);
        return (written is null ? Choose(seeds, bind) : new OwnAddress(written)) with { Bind = bind };
    }

    /// <summary>Reads <c>RAFT_REMOTE_BIND</c>; null if it is not set.</summary>
    /// <exception cref="BadVariableException">It is not an address with a port.</exception>
    public static HostPort? BindOf(Variables variables) => variables.Parse(
        "RAFT_REMOTE_BIND",
        text => HostPort.Parse(text) is { Port: > 0 } bind
            ? bind
            : throw new FormatException($"'{text}' has no port. Use HOST:PORT, such as 0.0.0.0:4053."));

    private static HostPort Resolve(HostPort written)
    {
        try
        {
            return Seed.Of(written, Dns.GetHostAddresses(written.Host)).Addresses is [var first, ..]
                ? first
                : throw new SocketException((int)SocketError.NoData);
        }
        catch (SocketException e)
        {
            throw new FormatException(
                $"'{written.Host}' does not resolve. Use the address of this process, or unset the variable.", e);
        }
    }

    private static OwnAddress Choose(IReadOnlyList<HostPort> seeds, HostPort? bind)
    {
        var (chosen, why) = LocalAddress.Choose(seeds, bind?.Port ?? LocalAddress.DefaultPort);
        return new OwnAddress(chosen) { Choice = $"RAFT_REMOTE is not set. This process advertises {chosen}, {why}." };
    }
}
