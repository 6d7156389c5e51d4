using System.IO.Hashing;
using System.Text;
using Akka.Event;
using Raft.Actors.Archives;
using Raft.Actors.Archives.Writing;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Tests.Archives;

/// <summary>A service of one group. Each command is a letter, and the state is all of them. All have the same journal.</summary>
internal sealed class FakeService(FakeStorage storage, string letters)
    : LoggingAdapterBase(SemanticLogMessageFormatter.Instance), IArchivedService, IArchivedGroup
{
    private static readonly ClusterId Cluster = new("shop");
    private static readonly Term Term = new(1);

    private bool _isKilled;

    public string Letters { get; set; } = letters;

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

    public int UnknownMessages { get; private set; }

    public string Warnings { get; private set; } = "";

    public NodeId Self => new("n1");

    public GroupId Id { get; init; } = new("main");

    /// <summary>A second group, which is not started itself; null for none.</summary>
    public FakeService? Second { get; init; }

    public IArchivedGroup First => this;

    public bool MayBeEmpty => false;

    public IEnumerable<NodeId> Nodes => [Self];

    public TimeSpan LogTime { get; init; }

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

    public static string StateOf(IEnumerable<LogEntry> entries) => string.Concat(entries.Select(e => (char)e.Command.Span[0]));

    public FakeService Start()
    {
        _ = RunAsync();
        return Write("");

        async Task RunAsync()
        {
            await PauseAsync(TimeSpan.Zero, default).ConfigureAwait(false);
            await new Archiver(this, storage.BucketOf(Options.Key), Options).RunAsync(default).ConfigureAwait(false);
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

    public Task<IReadOnlyList<IArchivedGroup>> ListAsync(CancellationToken stop) =>
        Task.FromResult<IReadOnlyList<IArchivedGroup>>(Second is null ? [this] : [this, Second]);

    public Task<T> AskAsync<T>(NodeId node, object message, TimeSpan timeout, CancellationToken stop)
        where T : class
    {
        if (!IsOld || message is GetStatus) return Task.FromResult((T)Answer(message));
        UnknownMessages++;
        throw new NoAnswerException("It has closed the connection.");
    }

    protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) => Warnings += message;

    private LogPoint PointAt(long index) => new(new LogIndex(index), Term, LogTime + (index * Pace));

    private object Answer(object message)
    {
        switch (message)
        {
            case GetCommitPosition get:
                Status = get.Status ?? Status;
                return new CommitPosition(Self, Cluster, Term, PointAt(Letters.Length))
                {
                    IsArchived = true,
                    ApplyBuild = Build,
                    Voters = [new Incarnation(Self, Journal: 7)],
                    Tags = Tags.Add(get.Tags),
                };
            case ReadCommitted { After.Value: var after, To.Value: var to }:
                var entries = Letters[(int)after..(int)to].Select(
                    (letter, i) => new LogEntry(new LogIndex(after + i + 1), Term, EntryKind.Command, new[] { (byte)letter })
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
