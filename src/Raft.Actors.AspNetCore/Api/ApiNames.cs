namespace Raft.Actors.AspNetCore.Api;

/// <summary>Names that the API shares with its clients, besides paths and JSON fields.</summary>
internal static class ApiNames
{
    /// <summary>The header that tells the consistency of a read, one of <see cref="ConsistencyName"/>.</summary>
    public const string ConsistencyHeader = "Raft-Consistency";

    /// <summary>The header that tells the last log index that a response reflects.</summary>
    public const string IndexHeader = "Raft-Index";

    /// <summary>The header that tells the version of a key.</summary>
    public const string VersionHeader = "Raft-Key-Version";

    /// <summary>The header that tells the create revision of a key.</summary>
    public const string CreateRevisionHeader = "Raft-Create-Revision";

    /// <summary>The header that tells the lease of a key.</summary>
    public const string LeaseHeader = "Raft-Lease";

    /// <summary>The header that tells the time to live with which a key was put, in milliseconds.</summary>
    public const string TimeToLiveHeader = "Raft-Ttl-Ms";

    /// <summary>The header that tells what is left of that time.</summary>
    public const string RemainingHeader = "Raft-Remaining-Ms";

    /// <summary>The header with which a recovered cluster names itself, and which a client repeats.</summary>
    public const string ClusterHeader = "Raft-Cluster";

    /// <summary>The header that makes all requests with the same key one write.</summary>
    public const string IdempotencyKeyHeader = "Idempotency-Key";

    /// <summary>The header with the id of the last event that a client received.</summary>
    public const string LastEventIdHeader = "Last-Event-ID";

    /// <summary>The title of the problem of a path that the API does not have.</summary>
    public const string UnknownPath = "Unknown path";

    /// <summary>The title of the problem of a leader that must finish something else first.</summary>
    public const string NotPossibleNow = "Not possible now";

    /// <summary>The title of a problem after which a request may or may not have been applied.</summary>
    public const string OutcomeUnknown = "Outcome unknown";
}
