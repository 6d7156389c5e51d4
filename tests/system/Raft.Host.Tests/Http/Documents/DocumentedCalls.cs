using System.Text.Json;
using Microsoft.OpenApi;

namespace Raft.Host.Tests.Http.Documents;

/// <summary>Calls all documented operations, each alone and with each of its parameters.</summary>
/// <param name="http">The HTTP client.</param>
/// <param name="urls">The URLs of the nodes n1, n2 and n3.</param>
internal sealed class DocumentedCalls(HttpClient http, IReadOnlyList<string> urls)
{
    private string Api => $"{urls[0]}/api";

    private string Key => $"{Api}/kv/colour";

    /// <summary>The differences from the document.</summary>
    public async Task<IReadOnlyList<string>> ProblemsAsync()
    {
        var document = await ReadDocument.FetchAsync(http, $"{urls[0]}/openapi.json");
        var isDev = document.Paths.ContainsKey("/api/dev/faults");
        var problems = new List<string>();

        // A receipt needs a signed log: SignedLogTests compares it with the document.
        foreach (var operation in ReadDocument.Operations(document).Where(o => !ChangesMembers(o) && o.Id != "getReceipt"))
        {
            IOpenApiParameter?[] calls = [null, .. (operation.Said.Parameters ?? []).Where(p => !p.Required)];
            foreach (var optional in calls)
            {
                if (isDev) (await http.DeleteAsync($"{Api}/dev/faults")).Dispose();
                problems.AddRange(await CallAsync(operation, optional));
                if (isDev) (await http.PostAsJsonAsync($"{Api}/dev/motion/run", new { })).Dispose();
            }
        }

        return problems;
    }

    /// <summary>Whether a call would take a member from the cluster, or need another node.</summary>
    public static bool ChangesMembers(ReadOperation operation) =>
        operation.Method != HttpMethod.Get && operation.Path.StartsWith("/api/members", StringComparison.Ordinal);

    private async Task<IReadOnlyList<string>> CallAsync(ReadOperation operation, IOpenApiParameter? optional)
    {
        await ArrangeAsync(operation.Id, optional?.Name);
        var needsLease = (operation.Said.Parameters ?? []).Any(DocumentedCall.IsLease);
        var lease = needsLease ? await ArrangeLeaseAsync(operation.Id) : null;
        var value = optional is null ? null : DocumentedCall.IsLease(optional) ? lease : await ValueOfAsync(optional);
        using var request = DocumentedCall.Request(operation, urls[0], optional, value, lease);
        return await DocumentedCall.ProblemsAsync(http, operation, request, status => status is < 300 or 304);
    }

    /// <summary>Prepares the state in which a call of the example can succeed.</summary>
    private async Task ArrangeAsync(string operation, string? parameter)
    {
        using var write = await http.PutAsync(operation == "getKey" ? $"{Key}?ttl=1h" : Key, new StringContent("red"));
        write.EnsureSuccessStatusCode();
        if (operation == "putKey" && parameter == "If-None-Match") (await http.DeleteAsync(Key)).Dispose();
        if (operation == "transferLeadership") await MakeLeadAsync("n1");
        if (operation == "restartNode")
            (await http.PostAsJsonAsync($"{Api}/dev/nodes/n2/crash", new { })).EnsureSuccessStatusCode();
    }

    /// <summary>Grants a lease that has the lock of the examples, if the operation needs that.</summary>
    private async Task<string> ArrangeLeaseAsync(string operation)
    {
        using var grant = await http.PostAsJsonAsync($"{Api}/leases", new { ttlMs = 600_000 });
        var lease = $"{(await TestNode.JsonOf(grant)).GetProperty("id")}";
        if (operation is not ("releaseLock" or "proclaim")) return lease;
        (await http.DeleteAsync($"{Api}/kv?prefix=report/")).Dispose();
        (await http.PutAsync($"{Api}/locks/report?lease={lease}", content: null)).Dispose();
        return lease;
    }

    /// <summary>Replaces the parts of an example that depend on the state of this cluster.</summary>
    private async Task<string> ValueOfAsync(IOpenApiParameter parameter)
    {
        if (parameter.Name == "Idempotency-Key") return Guid.NewGuid().ToString();
        if (parameter.Name != "If-Match") return DocumentedCall.ExampleOf(parameter)!;
        using var read = await http.GetAsync(Key);
        return read.Headers.ETag!.Tag;
    }

    private async Task MakeLeadAsync(string node)
    {
        foreach (var url in urls)
        {
            await Eventually.TrueAsync(async () =>
            {
                if (await LeaderKnownToAsync(url) == node) return true;
                (await http.PostAsJsonAsync($"{Api}/leadership/transfer", new { to = node })).Dispose();
                return false;
            });
        }
    }

    private async Task<string?> LeaderKnownToAsync(string url) =>
        (await http.GetFromJsonAsync<JsonElement>($"{url}/api/status")).GetProperty("leaderId").GetString();
}
