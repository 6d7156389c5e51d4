using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Raft.Client;
using Raft.Coordination;
using Raft.DistributedLock;

namespace Raft.Docs.Tests.Samples;

/// <summary>The locks of docs/leases.md, docs/distributed-lock.md and the README of Raft.Client.</summary>
internal abstract class LockSamples
{
    public static void Register(WebApplicationBuilder builder)
    {
        builder.Services.AddRaftDistributedLock(
            services => services.GetRequiredService<Coordinator>(),
            new LockOptions { TimeToLive = TimeSpan.FromMinutes(10) });
    }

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
