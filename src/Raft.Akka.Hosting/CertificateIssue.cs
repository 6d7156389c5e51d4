using System.Diagnostics.CodeAnalysis;
using Raft.Actors.Remote;
using Raft.Hosting.Settings;

namespace Raft.Hosting;

/// <summary>
/// Lets the service's own program issue the certificates of its processes, so that a deployment needs no other tool.
/// </summary>
internal static class CertificateIssue
{
    /// <summary>
    /// Replicas learn their names only when they start, so they share one folder with the certificates of so many.
    /// </summary>
    private const int MaxReplicas = 64;

    [DoesNotReturn]
    public static void RunAndExit(ServiceSettings settings, string folder)
    {
        var (authority, name) = (settings.OwnCertificates, settings.Name);
        string[] nodes =
            [.. settings.Members.Select(member => member.Id.Value).Concat([settings.NodeId]).OfType<string>().Distinct()];
        var isNewAuthority = !Directory.Exists(authority);
        if (settings.IsClient) RaftCertificates.IssueClient(authority, name, settings.ClientName, folder);
        else if (nodes.Length > 0)
            Array.ForEach(nodes, node => RaftCertificates.Issue(authority, name, node, Path.Combine(folder, node)));
        else
        {
            for (var number = 1; number <= MaxReplicas; number++) RaftCertificates.Issue(authority, name, $"n{number}", folder);
        }

        PrivateFolder.MarkKeys(authority);
        PrivateFolder.MarkKeys(folder);
        Console.WriteLine($"New certificates are in {folder}. Keep {authority}, which has the key of their CA, off the nodes.");
        if (isNewAuthority) Console.WriteLine("That CA is new, so nodes with certificates of another one refuse these.");
        Environment.Exit(0);
    }
}
