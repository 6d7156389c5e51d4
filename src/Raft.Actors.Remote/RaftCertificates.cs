using Raft.Actors.Configuration;
using Raft.Actors.Remote.Security;

namespace Raft.Actors.Remote;

/// <summary>Creates the files of <c>raft cert</c> in code, for tests and for the setup of containers.</summary>
internal static class RaftCertificates
{
    /// <summary>
    /// Creates or renews the certificate of a node, for a year, and puts it into the node's folder together with <c>ca.pem</c>.
    /// The key of the CA stays in its own folder. A node that runs needs no restart.
    /// </summary>
    /// <param name="authorityFolder">The folder of the CA, which is created if there is none. Keep it off the nodes.</param>
    /// <param name="systemName">The name of the service's ActorSystem.</param>
    /// <param name="nodeId">The node's id.</param>
    /// <param name="nodeFolder">The folder that the node passes to <c>WithRaftTls</c>.</param>
    /// <exception cref="ArgumentException">An argument is empty.</exception>
    /// <exception cref="RaftConfigurationException">A name is invalid, or a folder can't be used.</exception>
    public static void Issue(string authorityFolder, string systemName, string nodeId, string nodeFolder)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(authorityFolder);
        ArgumentException.ThrowIfNullOrWhiteSpace(systemName);
        ArgumentException.ThrowIfNullOrWhiteSpace(nodeId);
        ArgumentException.ThrowIfNullOrWhiteSpace(nodeFolder);
        Issue(new CertificateFolder(authorityFolder), new PeerName(systemName, PeerKind.Node, nodeId), nodeFolder);
    }

    /// <summary>Does the same for a process that has a <see cref="RaftTlsOptions.ClientName"/>.</summary>
    /// <param name="authorityFolder">The folder of the CA, which is created if there is none. Keep it off the clients.</param>
    /// <param name="systemName">The name of the service's ActorSystem.</param>
    /// <param name="clientName">The client's name. Several processes may share it.</param>
    /// <param name="clientFolder">The folder that the client passes to <c>WithRaftTls</c>.</param>
    /// <exception cref="ArgumentException">An argument is empty.</exception>
    /// <exception cref="RaftConfigurationException">A name is invalid, or a folder can't be used.</exception>
    public static void IssueClient(string authorityFolder, string systemName, string clientName, string clientFolder)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(authorityFolder);
        ArgumentException.ThrowIfNullOrWhiteSpace(systemName);
        ArgumentException.ThrowIfNullOrWhiteSpace(clientName);
        ArgumentException.ThrowIfNullOrWhiteSpace(clientFolder);
        Issue(new CertificateFolder(authorityFolder), new PeerName(systemName, PeerKind.Client, clientName), clientFolder);
    }

    private static void Issue(CertificateFolder authority, PeerName name, string folder)
    {
        if (name.Problem is { } problem) throw new RaftConfigurationException(problem);
        try
        {
            authority.Init(DateTimeOffset.UtcNow);
            authority.IssueTo(new CertificateFolder(folder), [name], DateTimeOffset.UtcNow);
        }
        catch (Exception e) when (CertificateFolder.IsProblem(e))
        {
            throw new RaftConfigurationException($"The certificate of {name.Name} can't be issued. {e.Message}", e);
        }
    }
}
