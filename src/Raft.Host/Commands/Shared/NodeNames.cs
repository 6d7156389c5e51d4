using System.CommandLine.Completions;
using Raft.Actors.AspNetCore.Answers;
using Raft.Host.Client;
using Raft.Programs.Configuration;

namespace Raft.Host.Commands.Shared;

/// <summary>Completes node names by asking the node that the command line names.</summary>
internal static class NodeNames
{
    /// <summary>Short, because someone is waiting at the keyboard.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>Returns the node names; none if no node responds.</summary>
    public static IEnumerable<CompletionItem> Complete(CompletionContext context)
    {
        try
        {
            if (context.ParseResult.GetValue<Uri[]>("--node") is not { Length: > 0 } nodes) return [];
            using var api = new NodeApi(nodes);
            using var timeout = new CancellationTokenSource(Timeout);
            var (cluster, _) = api.GetAsync<ClusterAnswer>("/api/cluster", timeout.Token).GetAwaiter().GetResult();
            return cluster.Nodes.Select(n => new CompletionItem(n.NodeId));
        }
        catch (Exception e) when (
            e is CommandFailedException or OperationCanceledException or StartupException or ArgumentException
                or InvalidOperationException)
        {
            return [];
        }
    }
}
