using System.Buffers;
using Google.Protobuf;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Tests.StateMachines.KeyValue;

/// <summary>A store with a leader whose time, terms and commits a test controls.</summary>
internal sealed class LedStore : ILeaderTerm
{
    private KeyValueStore _store = new();
    private ILeaderTasks _leaderTasks = null!;
    private long _index;

    public LedStore() => Elect();

    public Term Term { get; private set; }

    public TimeSpan LogTime { get; private set; }

    public TimeSpan RecordedTime { get; private set; }

    public LeaderTaskLimits Limits { get; } = new(0.02, TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(60), 4096);

    /// <summary>The leader's own commands that are not applied yet.</summary>
    public Queue<ReadOnlyMemory<byte>> Pending { get; } = new();

    public List<(long Index, string Key)> Deletions { get; } = [];

    public ILeaseCounts Counts => Capabilities.Of(_store).Leading!.Counts;

    public long StateBytes => _store.StateBytes;

    public GetResult Get(string key) => GetResult.Parser.ParseFrom(_store.Query(new KeyQuery { Get = key }.ToByteArray()).Span);

    public void Append(ReadOnlyMemory<byte> command) => Pending.Enqueue(command);

    /// <summary>The next leader starts from a snapshot, and knows no time that the log lacks.</summary>
    public void Elect(long terms = 1)
    {
        var snapshot = Snapshot();
        _store = new KeyValueStore();
        ((IStateMachine)_store).Restore(new ReadOnlySequence<byte>(snapshot));
        Pending.Clear();
        (Term, LogTime) = (new Term(Term.Value + terms), RecordedTime);
        _leaderTasks = Capabilities.Of(_store).Leading!.Lead(this);
    }

    public byte[] Snapshot()
    {
        var snapshot = new ArrayBufferWriter<byte>();
        ((IStateMachine)_store).TakeSnapshot(snapshot);
        return snapshot.WrittenSpan.ToArray();
    }

    public StoreResult Apply(Command command, int version = StoreVersions.Coordinates) =>
        Apply(StoreVersions.Mark(command.ToByteArray(), version));

    public List<StoreResult> Ask(KeyQuery query)
    {
        var (bytes, pending) = (query.ToByteArray(), new PendingQuery());
        var waiting = Capabilities.Of(_store).Waiting!;
        if (!waiting.MayWait(bytes) || !waiting.TryBegin(bytes, pending)) pending.Answer(_store.Query(bytes));
        return pending.Answers;
    }

    public long Grant(int seconds) => Apply(new Command { GrantLease = seconds * 1000 }).Lease;

    public StoreOutcome KeepAlive(long lease) => Ask(new KeyQuery { KeepAlive = lease })[0].Outcome;

    public bool Has(long lease) => Ask(new KeyQuery { Lease = new LeaseQuery { Id = lease } })[0].Outcome == StoreOutcome.Done;

    public void Pass(double seconds, bool commits = true)
    {
        for (var step = 0; step < Math.Round(seconds * 10); step++)
        {
            if (commits) Commit();
            LogTime += TimeSpan.FromMilliseconds(100);
            _leaderTasks.Continue();
        }

        if (commits) Commit();
    }

    public void Commit()
    {
        while (Pending.TryDequeue(out var command)) Apply(command);
    }

    private StoreResult Apply(ReadOnlyMemory<byte> command)
    {
        var context = new CommandContext(new LogIndex(++_index), Term, RecordedTime = LogTime);
        var result = StoreResult.Parser.ParseFrom(_store.Apply(context, command).Span);
        Deletions.AddRange(context.Published.Where(change => change.Value is null).Select(change => (_index, change.Topic)));
        _leaderTasks.Continue();
        return result;
    }

    private sealed class PendingQuery : IPendingQuery
    {
        public List<StoreResult> Answers { get; } = [];

        public void Answer(ReadOnlyMemory<byte> answer) => Answers.Add(StoreResult.Parser.ParseFrom(answer.Span));

        public void Refuse(string why, byte[]? redirect) => throw new NotSupportedException();

        public void Overload() => throw new NotSupportedException();
    }
}
