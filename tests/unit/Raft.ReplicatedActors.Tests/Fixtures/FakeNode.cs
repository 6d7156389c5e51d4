using Raft.Actors.Clients;
using Raft.Actors.Deciding;
using Raft.Actors.Effects;
using Raft.Actors.GroupStates;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Machine;

namespace Raft.ReplicatedActors.Tests.Fixtures;

/// <summary>
/// The leader of a group, with its log and its clients, on the test's thread. Handlers and turns run until all of them wait, and
/// entries are committed at once unless the test holds them.
/// </summary>
/// <param name="clock">The time.</param>
/// <param name="onApplied">Gets the context of each entry.</param>
internal sealed class FakeNode(Func<TimeSpan> clock, Action<CommandContext> onApplied)
    : SynchronizationContext, IStateMachineTurns, IDecidingLeader, IHandlerRunner
{
    /// <summary>A bug that keeps the node busy for ever must fail its test, not hang it.</summary>
    private const int MaxSteps = 2_000_000;

    private readonly Queue<Action> _work = new();
    private readonly Queue<HandlerJob> _heldJobs = new();
    private readonly List<Timer> _timers = [];
    private readonly Queue<(ReadOnlyMemory<byte> Bytes, Command? Command)> _uncommitted = new();
    private readonly List<Command> _unanswered = [];
    private ActorStateMachine? _machine;
    private bool _isRunning;
    private bool _passesCommands;
    private int _commands;

    public Term Term { get; private set; }

    public ClusterId Cluster { get; set; }

    public TimeSpan LogTime => clock();

    public TimeSpan Now => clock();

    public DateTimeOffset UtcNow => new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero) + clock() + ClockError;

    /// <summary>How far the date is from the true one.</summary>
    public TimeSpan ClockError { get; set; }

    /// <summary>Why no handler may start; null if they may.</summary>
    public string? Refusal { get; set; }

    public int MaxDecisionBytes { get; set; } = 384 << 10;

    public long MaxStateBytes { get; set; }

    public long MaxOutboxBytes => MaxStateBytes;

    public MemberReports Members => new(HasSilentMember ? 0 : MembersFormat, IsConfirmed) { FormatOfHeard = MembersFormat };

    public bool HasSilentMember { get; set; }

    public bool IsConfirmed { get; set; } = true;

    public int MembersFormat { get; set; } = int.MaxValue;

    public int MaxCommandBytes { get; set; } = 384 << 10;

    /// <summary>Whether entries wait for <see cref="Commit"/>.</summary>
    public bool HoldsCommits { get; set; }

    /// <summary>Whether handlers wait for <see cref="RunHandler"/>.</summary>
    public bool HoldsHandlers { get; set; }

    public HandlerJob FirstHeld => _heldJobs.Peek();

    /// <summary>Whether the commands that handlers send get no answer.</summary>
    public bool LosesCalls { get; set; }

    public List<ReadOnlyMemory<byte>> LostCalls { get; } = [];

    /// <summary>The number of queries that have said that they read the state on a later turn.</summary>
    public int LateReadings { get; private set; }

    /// <summary>The idempotency key of the next command; null for none.</summary>
    public string? NextKey { get; set; }

    public int Uncommitted => _uncommitted.Count;

    /// <summary>The number of queries that clients have sent.</summary>
    public int Queries { get; private set; }

    /// <summary>The effects that are not delivered. Whoever gets the contexts of the entries fills it.</summary>
    public Outbox Outbox { get; } = new();

    /// <summary>The committed entries.</summary>
    public List<LogEntry> Log { get; } = [];

    /// <summary>Begins a new term. Uncommitted entries are lost, and clients send their commands again.</summary>
    public void Start(ActorStateMachine machine)
    {
        _machine?.EndTerm();
        _passesCommands = false;
        if (machine != _machine) machine.Attach(this);
        machine.Attach(Outbox);
        (_machine, Term) = (machine, new Term(Term.Value + 1));
        _uncommitted.Clear();
        machine.BeginTerm(this);
        foreach (var command in _unanswered) command.IsRepeated = true;
        foreach (var command in _unanswered) _work.Enqueue(() => machine.Decide(command));
        Run();
    }

    /// <summary>Continues the log and the terms of another leader of the group.</summary>
    public void Follow(FakeNode former)
    {
        Log.AddRange(former.Log);
        Term = former.Term;
    }

    public bool KeepsKeysFrom(TimeSpan time) => false;

    public TimeSpan MemoryOf(bool hasKey) => TimeSpan.FromHours(hasKey ? 24 : 1);

    public IEnumerable<Effect> Undelivered => Outbox.All;

    public void Measure(LaneSizes sizes) => Outbox.Measure(sizes, clock());

    /// <summary>Until the next term, the leader is one of release 0.2, which appends the commands themselves.</summary>
    public void PassCommands()
    {
        StepDown();
        _passesCommands = true;
    }

    public void FailOver() => Start(_machine!);

    /// <summary>The sender of the newest unanswered command dies, so the next leader does not get it.</summary>
    /// <returns>Sends it again after all.</returns>
    public Action ForgetLastCommand()
    {
        var command = _unanswered[^1];
        _unanswered.Remove(command);
        return () =>
        {
            command.IsRepeated = true;
            _work.Enqueue(() => _machine!.Decide(command));
            Run();
        };
    }

    public void StepDown() => _machine!.EndTerm();

    public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(ReadOnlyMemory<byte> bytes, ReadOnlyMemory<byte> metadata = default)
    {
        var identity = NextKey is null ? $"command {++_commands}" : $"group/{++_commands}/{NextKey}";
        var command = new Command(this, bytes, identity) { Metadata = metadata };
        NextKey = null;
        if (LosesCalls && _isRunning)
        {
            LostCalls.Add(bytes);
            return command.Reply.Task;
        }

        _unanswered.Add(command);
        _work.Enqueue(_passesCommands ? command.Pass : () => _machine!.Decide(command));
        Run();
        return command.Reply.Task;
    }

    public Task<Answered<ReadOnlyMemory<byte>>> QueryAsync(ReadOnlyMemory<byte> bytes, bool isLinearizable = true)
    {
        var query = new PendingQuery(this) { IsLinearizable = isLinearizable };
        Queries++;
        _work.Enqueue(() =>
        {
            if (!_machine!.TryBeginQuery(bytes, query)) query.Answer(_machine.Query(bytes));
        });
        Run();
        return query.Reply.Task;
    }

    /// <summary>Commits the entries that are in the log now, or the first ones.</summary>
    public void Commit(int count = int.MaxValue)
    {
        for (count = Math.Min(count, Uncommitted); count > 0; count--) _work.Enqueue(ApplyNext);
        Run();
    }

    /// <summary>The next entry does not reach the state machine, as if its session had expired.</summary>
    public void ExpireNext()
    {
        var (bytes, command) = _uncommitted.Dequeue();
        _machine!.OnNotApplied(bytes);
        command?.Fail(new OutcomeUnknownException("The session has expired."));
        Run();
    }

    /// <summary>Runs what can run, including the timers that are due.</summary>
    public void Run()
    {
        if (_isRunning) return;
        var outer = Current;
        _isRunning = true;
        try
        {
            for (var steps = 0; Next() is { } next; steps++)
            {
                if (steps == MaxSteps) throw new InvalidOperationException("The node does not come to rest.");
                SetSynchronizationContext(this);
                next();
            }
        }
        finally
        {
            _isRunning = false;
            SetSynchronizationContext(outer);
        }
    }

    public void Append(ReadOnlyMemory<byte> entry) => Append(entry, command: null);

    public void Post(Action action) => _work.Enqueue(action);

    public override void Post(SendOrPostCallback d, object? state) => _work.Enqueue(() => d(state));

    public void Run(HandlerJob job)
    {
        if (HoldsHandlers) _heldJobs.Enqueue(job);
        else _work.Enqueue(() => job.Run());
    }

    /// <summary>Runs the first handler that is held.</summary>
    /// <returns>False if there is none.</returns>
    public bool RunHandler()
    {
        if (!_heldJobs.TryDequeue(out var job)) return false;
        _work.Enqueue(() => job.Run());
        Run();
        return true;
    }

    public void Resume(Action action) => _work.Enqueue(action);

    public string? RefusalFor(string key) => Refusal;

    public IDisposable Schedule(TimeSpan delay, Action action)
    {
        _timers.Add(new Timer(_timers, clock() + delay, action));
        return _timers[^1];
    }

    private Action? Next()
    {
        if (_work.TryDequeue(out var next)) return next;
        if (!HoldsCommits && Uncommitted > 0) return ApplyNext;
        var due = _timers.Find(timer => timer.Due <= clock());
        due?.Dispose();
        return due?.Action;
    }

    private void Append(ReadOnlyMemory<byte> entry, Command? command)
    {
        if (entry.Length > MaxDecisionBytes && command?.Bytes.Equals(entry) != true)
            throw new InvalidOperationException($"A decision has {entry.Length} bytes.");
        _uncommitted.Enqueue((entry, command));
    }

    private void ApplyNext()
    {
        var (bytes, command) = _uncommitted.Dequeue();
        var context = new CommandContext(new LogIndex(Log.Count + 1), Term, clock()) { Outbox = Outbox };
        Log.Add(new LogEntry(context.Index, Term, EntryKind.Command, bytes) { Time = clock() });
        var result = _machine!.Apply(context, bytes);
        onApplied(context);
        if (command is null) return;
        if (context.IsVoid) _work.Enqueue(() => _machine.Decide(command));
        else command.Succeed(new Applied<ReadOnlyMemory<byte>>(context.Index, Term, result));
    }

    /// <summary>Without a synchronization context, the client continues on this thread.</summary>
    private void Reply(Action reply) => _work.Enqueue(() =>
    {
        SetSynchronizationContext(null);
        reply();
    });

    private sealed class Timer(List<Timer> all, TimeSpan due, Action action) : IDisposable
    {
        public TimeSpan Due => due;

        public Action Action => action;

        public void Dispose() => all.Remove(this);
    }

    private sealed class Command(FakeNode node, ReadOnlyMemory<byte> bytes, string identity) : IPendingCommand
    {
        public TaskCompletionSource<Applied<ReadOnlyMemory<byte>>> Reply { get; } = new();

        public ReadOnlyMemory<byte> Bytes => bytes;

        ReadOnlyMemory<byte> IPendingCommand.Command => bytes;

        public ReadOnlyMemory<byte> Metadata { get; init; }

        public string? Identity => identity;

        public bool HasKey { get; } = node.NextKey is not null;

        public bool IsRepeated { get; set; }

        public TraceParent? Trace => null;

        public void Append(ReadOnlyMemory<byte> decision) => node.Append(decision, this);

        public void Pass() => node.Append(bytes, this);

        public void Overload() => Fail(new OverloadedException("The group is overloaded."));

        public void Refuse(string why, byte[]? redirect) => Fail(new RequestRefusedException(why) { Redirect = redirect });

        public void GiveUp(string why) => Fail(new OutcomeUnknownException(why));

        public void Succeed(Applied<ReadOnlyMemory<byte>> applied)
        {
            node._unanswered.Remove(this);
            node.Reply(() => Reply.SetResult(applied));
        }

        public void Fail(Exception failure)
        {
            node._unanswered.Remove(this);
            node.Reply(() => Reply.SetException(failure));
        }
    }

    private sealed class PendingQuery(FakeNode node) : IPendingQuery
    {
        public TaskCompletionSource<Answered<ReadOnlyMemory<byte>>> Reply { get; } = new();

        public ClusterId Cluster => node.Cluster;

        public bool IsLinearizable { get; init; }

        public void OnReading() => node.LateReadings++;

        public void Answer(ReadOnlyMemory<byte> answer) =>
            node.Reply(() => Reply.SetResult(new Answered<ReadOnlyMemory<byte>>(new LogIndex(node.Log.Count), answer)));

        public void Refuse(string why, byte[]? redirect) =>
            node.Reply(() => Reply.SetException(new RequestRefusedException(why) { Redirect = redirect }));

        public void Overload() => node.Reply(() => Reply.SetException(new OverloadedException("The node is overloaded.")));
    }
}
