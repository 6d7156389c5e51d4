using Raft.Client;
using Raft.Coordination;

namespace Raft.Docs.Tests.Samples;

/// <summary>The lock of docs/leases.md and of the README of Raft.Client.</summary>
internal abstract class LockSamples
{
    public async Task<bool> ReportAsync()
    {
        using var store = new RaftKeyValueClient("Endpoints=http://localhost:8080,http://localhost:8081,http://localhost:8082");
        await using var held = await store.Coordinator.AcquireAsync("report");
        var report = await BuildReportAsync(held.Lost);
        var result = await store.TransactAsync(new Transaction
        {
            If = [Compare.CreateRevision(held.Key, CompareOperator.Equal, held.FencingToken)],   // still the holder
            Then = [KeyOperation.Put("reports/latest", report)],
        });
        return result.Succeeded;
    }

    protected abstract Task<byte[]> BuildReportAsync(CancellationToken cancellationToken);
}
