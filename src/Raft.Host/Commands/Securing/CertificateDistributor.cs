using Raft.Actors.Remote.Security;
using Raft.Programs.Security;

namespace Raft.Host.Commands.Securing;

/// <summary>
/// Keeps the folders <c>node</c>, <c>gateway</c> and <c>lighthouse</c> supplied from a CA whose key none of them gets. It
/// throws the exceptions of <see cref="CertificateFolder.IsProblem"/>.
/// </summary>
/// <param name="authority">The folder of the CA.</param>
/// <param name="root">The parent of the three folders.</param>
/// <param name="cluster">The name of the cluster.</param>
/// <param name="nodes">The number of nodes, n1, n2 and so on. Replicas learn their names only when they start.</param>
/// <param name="hosts">The host names for HTTPS.</param>
internal sealed class CertificateDistributor(CertificateFolder authority, string root, string cluster, int nodes, string[] hosts)
{
    private static readonly TimeSpan RenewAfter = TimeSpan.FromDays(30);

    private (string Key, string Bundle, string? Token) _distributed;
    private DateTimeOffset _issuedAt;

    /// <summary>Creates the CA if there is none, and writes all files if its folder has changed or they are old.</summary>
    /// <returns>Whether it wrote them.</returns>
    public bool Update(DateTimeOffset now)
    {
        authority.Init(now);
        authority.InitRootToken();
        var token = authority.ReadRootToken();
        var current = (File.ReadAllText(authority.Authority), File.ReadAllText(authority.Bundle), token);
        if (current == _distributed && now - _issuedAt < RenewAfter) return false;

        // Everybody must trust a new CA before anybody shows a certificate of it.
        PeerKind[] kinds = [PeerKind.Node, PeerKind.Gateway, PeerKind.Lighthouse];
        foreach (var kind in kinds) authority.CopyBundleTo(FolderOf(kind));

        // The compose file waits for the certificate of the lighthouse, so that is the last file.
        foreach (var kind in kinds)
        {
            if (kind != PeerKind.Lighthouse && token is not null)
                CertificateFolder.Replace(FolderOf(kind).RootToken, $"{token}\n", CertificateFolder.Private);
            authority.IssueTo(FolderOf(kind), NamesOf(kind), now, hosts);
        }

        (_distributed, _issuedAt) = (current, now);
        return true;
    }

    private CertificateFolder FolderOf(PeerKind kind) => new(Path.Combine(root, PeerName.TextOf(kind)));

    private IEnumerable<PeerName> NamesOf(PeerKind kind) => kind == PeerKind.Node
        ? Enumerable.Range(1, nodes).Select(number => new PeerName(cluster, kind, $"n{number}"))
        : [new PeerName(cluster, kind)];
}
