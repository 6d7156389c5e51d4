using Raft.Actors.Protocol;

namespace Raft.Actors.Doctor;

/// <summary>Checks whether strangers can act as nodes, whether some have tried, and whether certificates expire.</summary>
internal static class TlsRule
{
    /// <summary>From then on, the node also warns in its log.</summary>
    public const int WarningDays = 30;

    private static readonly Topic Subject = new("tls");

    public static IEnumerable<Finding> Check(ClusterFacts facts)
    {
        var nodes = facts.Diagnostics.Where(node => node.Transport is not null).ToArray();
        var findings = nodes.SelectMany(node => Check(node.NodeId, node.Transport!, facts)).ToList();
        if (findings.Count == 0 && nodes.Length > 0)
            findings.Add(Subject.Ok(
                nodes.Min(node => node.Transport!.CertificateSecondsLeft) is { } left
                    ? $"The nodes prove their names with certificates; the first expires in {Days(left)}."
                    : "The nodes have no TLS, and only processes on their machine can reach them."));
        return findings;
    }

    private static IEnumerable<Finding> Check(NodeId node, TransportDiagnostics transport, ClusterFacts facts)
    {
        var names = facts.Names;
        if (transport.IsExposed)
            yield return Subject.About(node).Warning(
                $"{node} {names.Insecure}.",
                $"Create certificates with {names.Issuer}, and start all processes with {names.Secure} (docs/security.md).");
        if (transport.CertificateSecondsLeft is { } left and < WarningDays * TimeSpan.SecondsPerDay)
            yield return Subject.About(node).Report(
                left > 0 ? Severity.Warning : Severity.Problem,
                $"{FirstToExpire(node, transport)} {(left > 0 ? $"expires in {Days(left)}" : "has expired")}.",
                transport.ExpiringAuthority is not null
                    ? "Renew or replace the CA in the ca.pem of all processes (docs/security.md). They need no restart."
                    : $"Run {names.IssueCommand(facts.SystemName, $"node {node}")}, and copy the file to the node's "
                        + $"{names.Certificates}. It needs no restart.");
        if (transport is not { RefusedConnections: 0, DroppedMessages: 0 })
            yield return Subject.About(node).Note(
                $"Since its start, {node} has refused connections ({transport.RefusedConnections}) or dropped messages "
                + $"({transport.DroppedMessages}) from other processes. Its log names them.");
    }

    private static string FirstToExpire(NodeId node, TransportDiagnostics transport) =>
        transport.ExpiringAuthority is { } name ? $"The CA {name} of {node}" : $"The certificate of {node}";

    private static string Days(long seconds) => TimeSpan.FromSeconds(seconds) switch
    {
        { Days: > 1 } left => $"{left.Days} days",
        { TotalHours: >= 2 } left => $"{(int)left.TotalHours} hours",
        { TotalMinutes: >= 2 } left => $"{(int)left.TotalMinutes} minutes",
        _ => "less than 2 minutes",
    };
}
