namespace Raft.Host.Tests.Http.Documents;

/// <summary>The requests that cause the documented problems of leases, transactions and locks.</summary>
internal static class StoreProblems
{
    private const string Put = """{"then":[{"put":"x","text":"v"}]}""";
    private const string Grant = """{"ttlMs":1000}""";
    private const string NotJson = "Content-Type: text/plain";

    private static readonly string Large = new(' ', 700_000);

    /// <summary>A valid request of each operation, whose lease does not exist.</summary>
    private static readonly Provocation[] Valid =
    [
        new("transact", 0, Scene.Healthy, "POST", "/api/txn", Put),
        new("deleteKeys", 0, Scene.Healthy, "DELETE", "/api/kv?prefix=x"),
        new("grantLease", 0, Scene.Healthy, "POST", "/api/leases", Grant),
        new("keepLeaseAlive", 0, Scene.Healthy, "POST", "/api/leases/999/keep-alive", "{}"),
        new("revokeLease", 0, Scene.Healthy, "DELETE", "/api/leases/999"),
        new("getLease", 0, Scene.Healthy, "GET", "/api/leases/999"),
        new("listLeases", 0, Scene.Healthy, "GET", "/api/leases"),
        new("enqueueForLock", 0, Scene.Healthy, "PUT", "/api/locks/x?lease=999", "v"),
        new("releaseLock", 0, Scene.Healthy, "DELETE", "/api/locks/x?lease=999"),
        new("proclaim", 0, Scene.Healthy, "PUT", "/api/holders/x?lease=999", "v"),
        new("getHolder", 0, Scene.Healthy, "GET", "/api/holders/x"),
        new("listContenders", 0, Scene.Healthy, "GET", "/api/locks/x"),
        new("listLocks", 0, Scene.Healthy, "GET", "/api/locks"),
    ];

    public static IEnumerable<Provocation> All =>
    [
        .. Valid.Select(row => row with { Status = 429, Scene = Scene.Busy }),
        .. Valid.Select(row => row with { Status = 503, Scene = Scene.Leaderless }),
        .. Valid.Where(row => row is { Method: not "GET", Operation: not "keepLeaseAlive" })
            .Select(row => row with { Status = 504, Scene = Scene.Silent }),
        .. Valid.Where(row => row.Method == "POST").Select(row => row with { Status = 415, Header = NotJson }),
        .. Of("transact", "grantLease", "enqueueForLock", "proclaim").SelectMany(
            row => new[] { row with { Status = 507, Scene = Scene.Full }, row with { Status = 413, Body = Large } }),
        .. Of("keepLeaseAlive", "revokeLease", "getLease", "enqueueForLock", "releaseLock")
            .Select(row => row with { Status = 404 }),
        .. Of("proclaim").Select(row => row with { Status = 412 }),
        .. Valid.Where(row => row.Path.Contains("999", StringComparison.Ordinal))
            .Select(row => row with { Status = 400, Path = row.Path.Replace("999", "ten", StringComparison.Ordinal) }),
        .. Of("transact", "grantLease").Select(row => row with { Status = 400, Body = "[]" }),
        .. Of("listLeases", "getHolder", "listContenders", "listLocks")
            .Select(row => row with { Status = 400, Path = $"{row.Path}?limit=ten&waitMs=ten&consistency=ten" }),
        new("deleteKeys", 400, Scene.Healthy, "DELETE", "/api/kv"),
        new("transact", 404, Scene.Healthy, "POST", "/api/txn", """{"then":[{"put":"x","text":"v","lease":999}]}"""),
        new("putKey", 404, Scene.Healthy, "PUT", "/api/kv/x?lease=999", "v"),
    ];

    private static IEnumerable<Provocation> Of(params string[] operations) =>
        Valid.Where(row => operations.Contains(row.Operation));
}
