using System.IO.Hashing;
using System.Text;
using Akka.Event;
using Raft.Actors.Archives;
using Raft.Actors.Archives.Writing;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Tests.Archives;

/// <summary>A service of one group. Each command is a letter, and the state is all of them. All have the same journal.</summary>
internal sealed class FakeService(FakeStorage storage, string letters)
    : LoggingAdapterBase(SemanticLogMessageFormatter.Instance), IArchivedService, IArchivedGroup
{
    private bool _isKilled;

    public string Letters { get; set; } = letters;

    public ClusterId Cluster { get; init; } = new("shop");

    /// <summary>The index of the entry that a restore has made of its first letters, less their number.</summary>
    public long Offset { get; init; }

    public NodeArchiving Process { get; } = new(storage.Address);

    public BackupMemory Memory { get; init; } = new(folder: null);

    /// <summary>The service whose news it gets, instead of leading; null if it leads.</summary>
    public FakeService? Leader { get; init; }

    public bool Leads { get; set; } = true;

    /// <summary>The age of the newest point by the news that its node has.</summary>
    public TimeSpan? HeardAge { get; set; }

    /// <summary>The number of entries that a snapshot has replaced.</summary>
    public int Dropped { get; set; }

    /// <summary>Commands that are committed between the last cut and a snapshot.</summary>
    public string OnlyInSnapshot { get; init; } = "";

    public ulong Build { get; set; }

    public ArchiveTags Tags { get; init; } = new();

    public RaftBackupOptions Options { get; } = new();

    public BackupStatus? Status { get; private set; }

    /// <summary>Whether it runs an earlier release, which answers only for its status.</summary>
    public bool IsOld { get; set; }

    /// <summary>Whether its process is ending, so that its clients refuse all calls.</summary>
    public bool AreClientsStopped { get; set; }

    public int UnknownMessages { get; private set; }

    public string Warnings { get; private set; } = "";

    public NodeId Self => new("n1");

    public GroupId Id { get; init; } = new("main");

    /// <summary>A second group, which is not started itself; null for none.</summary>
    public FakeService? Second { get; init; }

    public IArchivedGroup First => this;

    public bool MayBeEmpty => false;

    /// <summary>A follower that has a backup key; null for none.</summary>
    public NodeId? PeerWithKey { get; set; }

    public IEnumerable<NodeId> Nodes => PeerWithKey is { } peer ? [Self, peer] : [Self];

    public TimeSpan Now => storage.Now;

    public DateTimeOffset UtcNow => DateTimeOffset.UnixEpoch.AddYears(57) + Now + ClockError;

    public TimeSpan ClockError { get; set; }

    /// <summary>The log time between two entries.</summary>
    public TimeSpan Pace { get; init; }

    ILoggingAdapter IArchivedService.Log => this;

    public override bool IsDebugEnabled => false;

    public override bool IsInfoEnabled => false;

    public override bool IsWarningEnabled => true;

    public override bool IsErrorEnabled => true;

    private Archiver? Archiver { get; set; }

    private Term Term => new(Offset == 0 ? 1 : Term.HistoryGap);

    public static string StateOf(IEnumerable<LogEntry> entries) => string.Concat(entries.Select(e => (char)e.Command.Span[0]));

    public FakeService Start()
    {
        _ = RunAsync();
        return Write("");

        async Task RunAsync()
        {
            await PauseAsync(TimeSpan.Zero, default).ConfigureAwait(false);
            var bucket = storage.BucketOf(Options.Key, Options.OldKey);
            Process.News ??= Leader?.Process.News;
            _ = new ArchiveWatch(this, bucket, Options, Memory).RunAsync(default);
            if (Leader is not null) return;
            Archiver = new(this, bucket, Options) { FormerNews = Memory.FormerNews };
            await Archiver.RunAsync(default).ConfigureAwait(false);
        }
    }

    /// <summary>Restores a point, and returns the service that begins there.</summary>
    public static async Task<FakeService> RestoreAsync(FakeStorage storage, DateTimeOffset? at = null)
    {
        var (letters, plan) = (await storage.RestoreAsync(at: at), await storage.FindAsync(at: at));
        var offset = 1000 * storage.NextNumber();
        var service = new FakeService(storage, letters)
        {
            Cluster = new($"shop-{offset}"),
            Offset = offset,
            Dropped = letters.Length,
            Pace = TimeSpan.FromSeconds(5),
        };
        service.Process.Restored[service.Id] = new(plan.Origin!, service.Cluster, service.PointAt(letters.Length));
        return service;
    }

    public void Stop()
    {
        _ = FlushAsync();
        storage.Run();
        Kill();

        async Task FlushAsync()
        {
            await PauseAsync(TimeSpan.Zero, default).ConfigureAwait(false);
            await Archiver!.FlushAsync(TimeSpan.FromSeconds(4), default).ConfigureAwait(false);
        }
    }

    public FakeService Write(string more)
    {
        Letters += more;
        storage.Run();
        return this;
    }

    public void Kill()
    {
        _isKilled = true;
        storage.Run();
    }

    public long NewTag() => storage.NextNumber();

    public Task PauseAsync(TimeSpan time, CancellationToken stop) =>
        storage.PauseAsync(_isKilled ? TimeSpan.FromDays(1) : time, stop);

    public Task<IReadOnlyList<IArchivedGroup>> ListAsync(CancellationToken stop) => AreClientsStopped
        ? throw new ObjectDisposedException("RaftClient")
        : Task.FromResult<IReadOnlyList<IArchivedGroup>>(Second is null ? [this] : [this, Second]);

    public Task<T> AskAsync<T>(NodeId node, object message, TimeSpan timeout, CancellationToken stop)
        where T : class
    {
        if (node == PeerWithKey && new CommitPosition(node, Cluster, Term, Last: null) { HasBackupKey = true } is T position)
            return Task.FromResult(position);
        if (!IsOld || message is GetStatus) return Task.FromResult((T)Answer(message));
        UnknownMessages++;
        throw new NoAnswerException("It has closed the connection.");
    }

    protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) => Warnings += message;

    private LogPoint PointAt(long index) => new(new LogIndex(Offset + index), Term, index * Pace);

    private object Answer(object message)
    {
        switch (message)
        {
            case GetCommitPosition get:
                (Status, Process.News) = (get.Status ?? Status, get.History is null ? Process.News : get);
                return new CommitPosition(Self, Cluster, Term, Leads ? PointAt(Letters.Length) : null)
                {
                    RestorableAge = HeardAge,
                    IsArchived = true,
                    ApplyBuild = Build,
                    Voters = [new Incarnation(Self, Journal: 7)],
                    Tags = Tags.Add(get.Tags),
                };
            case ReadCommitted read:
                var (after, to) = (read.After.Value - Offset, read.To.Value - Offset);
                var entries = Letters[(int)after..(int)to].Select(
                    (letter, i) => new LogEntry(read.After + (i + 1), Term, EntryKind.Command, new[] { (byte)letter })
                    {
                        Time = PointAt(after + i + 1).Time,
                    });
                return after < Dropped ? new CommittedEntries(null, []) : new CommittedEntries(PointAt(after), [.. entries]);
            case ReadSnapshot:
                var state = Encoding.ASCII.GetBytes(Letters + OnlyInSnapshot);
                var hash = XxHash128.HashToUInt128(state);
                return new SnapshotBytes(Self, Cluster, PointAt(state.Length), state.Length, hash, state);
            default:
                var at = LogIndex.Zero;
                return new NodeStatus(Self, Cluster, Id, RaftRole.Leader, Term, Self, Self, at, at, at, Term, at, at, [], at)
                {
                    Backup = IsOld ? null : new BackupStatus(storage.Address, TimeSpan.Zero, Oldest: null, Problem: null),
                };
        }
    }
}
