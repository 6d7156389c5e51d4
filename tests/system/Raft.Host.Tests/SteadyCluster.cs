using Raft.Host.Commands.Testing;
using Raft.Host.Hosting;

namespace Raft.Host.Tests;

/// <summary>For clusters whose tests assume that the leader changes only when they ask for it.</summary>
internal static class SteadyCluster
{
    /// <summary>On a busy machine, heartbeats and answers can be later than the default timeouts.</summary>
    private const string Timeouts = "raft { election-timeout-min = 3s, election-timeout-max = 6s, client.request-timeout = 12s }";

    /// <summary>Returns the options of three nodes whose journals are below a folder.</summary>
    public static NodeOptions[] Options(string data) =>
    [
        .. Enumerable.Range(1, 3).Select(number => BenchNode.Options(data, number))
            .Select(node => node with { Overrides = $"{node.Overrides}\n{Timeouts}" }),
    ];
}
