using Raft.Actors.StateMachines.KeyValue;

namespace Raft.Actors.AspNetCore.Api;

/// <summary>The limits of the routes.</summary>
internal static class ApiLimits
{
    /// <summary>The maximum size of a value in bytes. With its key it fits into <c>raft.max-command-bytes</c>.</summary>
    public const int MaxValueBytes = 256 * 1024;

    /// <summary>The maximum size of a JSON request body in bytes.</summary>
    public const int MaxJsonBytes = 4 * 1024;

    /// <summary>The maximum size of the JSON of a transaction: <c>raft.max-command-bytes</c> in Base64, and some room.</summary>
    public const int MaxTransactionBytes = 640 * 1024;

    /// <summary>The maximum size of the lines of one import: a state of 64 MiB in Base64, and some room.</summary>
    public const int MaxImportBytes = 96 * 1024 * 1024;

    /// <summary>The maximum number of lines of one import.</summary>
    public const int MaxImportLines = 10_000;

    /// <summary>How long a request may wait for a lock, in milliseconds. The store answers after this time.</summary>
    public const int MaxLockWaitMs = 30_000;

    /// <summary>The default number of log entries or keys in a page.</summary>
    public const int DefaultPage = 100;

    /// <summary>The default number of actors in a response.</summary>
    public const int DefaultActors = 500;

    /// <summary>The maximum number of log entries in a page.</summary>
    public const int MaxLogPage = 1000;

    /// <summary>The maximum number of keys in a page.</summary>
    public const int MaxKeyPage = KeyValueStore.MaxRangeKeys;

    /// <summary>The maximum number of clients of <c>/api/events</c>. Each one holds a connection.</summary>
    public const int MaxEventStreams = 512;

    /// <summary>The default maximum number of clients of <c>/api/changes</c> and waits for locks, in addition to those.</summary>
    public const int DefaultMaxWatches = 512;

    /// <summary>The maximum number of event streams of the status view, in addition to <see cref="MaxEventStreams"/>.</summary>
    public const int MaxStatusViewStreams = 128;

    /// <summary>The maximum number of requests of the status view that ask the nodes at a time.</summary>
    public const int MaxStatusViewRequests = 4;

    /// <summary>The maximum number of requests of the status view that wait for their turn.</summary>
    public const int MaxWaitingStatusViewRequests = 256;

    /// <summary>How long a client of an event stream waits before it reconnects.</summary>
    public static readonly TimeSpan EventRetry = TimeSpan.FromSeconds(1);

    /// <summary>How often a client of <c>/api/changes</c> hears how far it is, if there are no changes.</summary>
    public static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The timeout of a leadership transfer, once the leader's work has ended. A leader gives up after
    /// <c>raft.election-timeout-max</c>.
    /// </summary>
    public static readonly TimeSpan TransferTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long a request waits until the first entry of a change of the members is committed. The change continues in any case.
    /// </summary>
    public static readonly TimeSpan MembersTimeout = TimeSpan.FromSeconds(10);

    /// <summary>How long a node that has just been started may take to contact the leader.</summary>
    public static readonly TimeSpan ArrivalTimeout = TimeSpan.FromSeconds(15);

    /// <summary>How often a change of the members is tried until then.</summary>
    public static readonly TimeSpan ArrivalInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>How long a request waits for a node to catch up for a backup, and for each part of it.</summary>
    public static readonly TimeSpan BackupTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The timeout for the status of a single node.</summary>
    public static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The timeout for the status of each node when all nodes are queried.</summary>
    public static readonly TimeSpan MemberTimeout = TimeSpan.FromSeconds(1);
}
