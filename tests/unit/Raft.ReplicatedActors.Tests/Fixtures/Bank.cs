using System.Buffers;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors.Clients;
using Raft.Actors.Effects;
using Raft.Actors.GroupStates;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Calls;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Reports;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Runtime;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Tests.Fixtures;

/// <summary>
/// Accounts without a Raft group: each command is applied at once. The test says when effects are delivered, and when time
/// passes. A bank that decides has a <see cref="Node"/>; otherwise it is a group before the version upgrade.
/// </summary>
internal sealed class Bank : IRaftClient, IMetadataClient, ILogger
{
    private readonly ActorCatalog _catalog;
    private readonly int _maxActive;
    private readonly Outbox _outbox;
    private readonly ActorEffects _delivery;
    private readonly CallMeter _meter;
    private readonly GroupCount _count;
    private readonly ActorHost _host;
    private readonly FakeNode? _node;
    private readonly Dictionary<IdempotencyKey, Task<Applied<ReadOnlyMemory<byte>>>> _answers = [];
    private long _index;

    public Bank(
        Action<ReplicatedActorsOptions>? configure = null,
        int maxActive = 10,
        string group = "accounts-0",
        bool decides = false,
        IServiceCollection? services = null,
        IActorFilter? filter = null,
        bool notesAttempts = false,
        Bank[]? groups = null,
        HeapBudget? heap = null)
    {
        var options = new ReplicatedActorsOptions { Groups = 1 };
        options.Add<Account>().Deliver<Receipt>((receipt, _, _) =>
        {
            Receipts.Add(receipt);
            return Task.CompletedTask;
        });
        configure?.Invoke(options);
        (_catalog, _maxActive) = (options.ToCatalog(), maxActive);
        _count = new GroupCount(_catalog.Groups);
        _node = decides ? new FakeNode(() => Now, Keep) : null;
        if (decides) Node.Cluster = new ClusterId("original");
        _outbox = _node?.Outbox ?? new Outbox();
        _host = new ActorHost
        {
            Group = _catalog.Groups == 1 ? 0 : null,
            Runner = _node ?? new FakeNode(() => Now, Keep),
            Calls = () => ((ActorClient)Actors!).OfHandlers is var calls
                && (Obstacle is not null || Node.LosesCalls || groups is not null)
                ? new RemoteCalls(calls)
                : calls,
            Services = services?.AddSingleton(_ => Actors!).BuildServiceProvider(validateScopes: true),
            Filters = filter is null ? ActorFilters.None : new(() => [filter], () => ((ActorClient)Actors!).OfHandlers),
            HandlerTimeout = options.HandlerTimeout,
            NotesAttempts = notesAttempts,
            Heap = heap ?? HeapBudget.Ample,
            Report = Reports.Add,
            Log = this,
            Activity = new ActivityReporter(() => Now, () => Now, (_, stop) => Task.Delay(Timeout.Infinite, stop)),
            SendHandoff = Handoffs.Add,
            AreSlotsRepaired = _ => AreSlotsRepaired,
        };
        Machine = NewMachine();
        _node?.Start(Machine);
        _meter = new CallMeter(_catalog, [.. Enumerable.Repeat(group, groups?.Length ?? 1)], "n1", () => Now);
        var client = new ActorClient(_catalog, Routers.Of(groups ?? [this], heap), _meter, _count);
        Inspector = new ActorInspector(
            _catalog,
            [group],
            Routers.Of([this]),
            _ => Task.FromResult<IReadOnlyList<ProcessCalls>>([_meter.Report()]),
            (question, _) => [ReportAsync(question)]);
        _delivery = new ActorEffects(
            _catalog,
            client,
            options.Receivers,
            services: null!,
            new DeliveryShares(share: int.MaxValue, _ => Task.CompletedTask),
            (call, why) => Lost.Add($"{call.Type}: {why}"));
        Actors = client;
    }

    public IActorClient Actors { get; }

    public CallMeter Calls => _meter;

    public ActorInspector Inspector { get; }

    public ActorStateMachine Machine { get; private set; }

    public ActorCatalog Catalog => _catalog;

    public FakeNode Node => _node!;

    public CallHold Hold => _host.Hold;

    public List<Receipt> Receipts { get; } = [];

    /// <summary>What former leaders want to tell the group. A crash loses it, so only a test passes it on.</summary>
    public List<ActorCommand> Reports { get; } = [];

    /// <summary>The slots that have left the group, and that nobody takes to their target.</summary>
    public List<SlotHandoff> Handoffs { get; } = [];

    /// <summary>The handlers that failed.</summary>
    public List<string> Failures { get; } = [];

    /// <summary>The refused messages that nobody got back.</summary>
    public List<string> Lost { get; } = [];

    /// <summary>How often the leader has said that the version upgrade waits.</summary>
    public int UpgradeWaits { get; private set; }

    /// <summary>What the operator is told about data that is not stored.</summary>
    public List<string> Warnings { get; } = [];

    public List<string> LargeMembers { get; } = [];

    /// <summary>The newest command that had a key.</summary>
    public ReadOnlyMemory<byte> LastKeyed { get; private set; }

    /// <summary>Whether a repeated key gets its first answer, as it does from a real group.</summary>
    public bool RemembersKeys { get; set; }

    public int Upgrades { get; private set; }

    public TimeSpan Now { get; set; }

    /// <summary>The size above which the group refuses a command.</summary>
    public int MaxCommandBytes { get; set; } = int.MaxValue;

    /// <summary>False for a group that was recovered. A node asks only until it is true.</summary>
    public bool AreSlotsRepaired { get; set; } = true;

    /// <summary>Whether an operator has the next command skipped.</summary>
    public bool SkipsNext { get; set; }

    /// <summary>Returns what the client throws instead of sending a command or a query; null to send it.</summary>
    public Func<Exception?>? Obstacle { get; set; }

    public ActorHandle<Account> this[string name] => Actors.Get<Account>(name);

    public Task<decimal> BalanceOfAsync(string name) => this[name].AskAsync(new GetBalance());

    /// <summary>Asks the process what its handlers do.</summary>
    public async Task<ProcessActivity?> ReportAsync(ActivityQuestion question, string node = "n1")
    {
        var answer = _host.Activity!.ReportAsync(node, question);
        _node?.Run();
        return await answer;
    }

    /// <summary>Does what a process does when it starts.</summary>
    public Task StartAsync() => ((ActorClient)Actors).StartAsync();

    /// <summary>Delivers the effects that are due, and those that they cause.</summary>
    /// <param name="to">The bank whose accounts get the messages; null for this one.</param>
    public async Task DeliverAsync(Bank? to = null)
    {
        var delivery = (to ?? this)._delivery;
        while (_outbox.All.FirstOrDefault() is { } due && due.Due <= Now)
        {
            _outbox.Remove(due.Id);
            await delivery.DeliverAsync(group: 0, due, CancellationToken.None);
            await delivery.DeliverAsync(group: 0, due, CancellationToken.None);
        }
    }

    /// <summary>Delivers one effect, once. It stays in the outbox if that fails.</summary>
    public async Task DeliverAsync(Effect effect)
    {
        await _delivery.DeliverAsync(group: 0, effect, CancellationToken.None).ConfigureAwait(false);
        _outbox.Remove(effect.Id);
    }

    /// <summary>Becomes the leader of another bank's group, as a process with another build does.</summary>
    public void TakeOver(Bank former)
    {
        Now = former.Now;
        Machine.RestoreFrom(former);
        _outbox.Restore([.. former._outbox.All], isFirst: true);
        Node.Follow(former.Node);
        Node.FailOver();
    }

    /// <summary>Sends the effects that are due twice, without waiting for the answers.</summary>
    public Task BeginDelivery(bool staysInOutbox = false)
    {
        var due = _outbox.All.Where(effect => effect.Due <= Now).ToList();
        if (!staysInOutbox) due.ForEach(effect => _outbox.Remove(effect.Id));
        return Task.WhenAll(
            [.. due.Concat(due).Select(effect => _delivery.DeliverAsync(group: 0, effect, CancellationToken.None))]);
    }

    /// <summary>Replaces the state machine by one that is restored from its snapshot, in parts of this size.</summary>
    /// <param name="partBytes">The size.</param>
    /// <param name="from">The bank whose snapshot it is, as for the deployment of another build; null for this one.</param>
    public void Restart(int partBytes = int.MaxValue, Bank? from = null)
    {
        var snapshot = (from ?? this).Snapshot();
        Machine = NewMachine();
        var unread = Array.Empty<byte>();
        for (var at = 0; at < snapshot.Length || at == 0; at += partBytes)
        {
            var isLast = partBytes >= snapshot.Length - at;
            var part = snapshot.AsSpan(at, isLast ? snapshot.Length - at : partBytes);
            var bytes = new ReadOnlySequence<byte>([.. unread, .. part]);
            Machine.RestoreNext(ref bytes, isFirst: at == 0, isLast);
            if (isLast) break;
            unread = bytes.ToArray();
        }

        _node?.Start(Machine);
    }

    public byte[] Snapshot()
    {
        var snapshot = new ArrayBufferWriter<byte>();
        ((IStateMachine)Machine).TakeSnapshot(snapshot);
        return snapshot.WrittenSpan.ToArray();
    }

    public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken) =>
        Propose(command, metadata: default);

    private Task<Applied<ReadOnlyMemory<byte>>> Propose(ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> metadata)
    {
        if (Obstacle?.Invoke() is { } obstacle) throw obstacle;
        if (command.Length > MaxCommandBytes) throw new RequestRefusedException($"The command has {command.Length} bytes.");
        if (_node is not null) return _node.ProposeAsync(command, metadata);
        var context = new CommandContext(new LogIndex(++_index), new Term(1), Now);
        if (SkipsNext) Machine.Skip(context, command);
        var result = SkipsNext ? default : Machine.Apply(context, command);
        SkipsNext = false;
        Keep(context);
        return Task.FromResult(new Applied<ReadOnlyMemory<byte>>(context.Index, context.Term, result));
    }

    public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
        ReadOnlyMemory<byte> command, IdempotencyKey key, CancellationToken cancellationToken) =>
        ProposeAsync(command, cancellationToken);

    public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
        ReadOnlyMemory<byte> command, IdempotencyKey key, Metadata metadata, CancellationToken cancellationToken)
    {
        if (!RemembersKeys) return Propose(LastKeyed = command, metadata.Bytes);
        if (_answers.TryGetValue(key, out var first)) return first;
        Node.NextKey = key.Value;
        return _answers[key] = Propose(LastKeyed = command, metadata.Bytes);
    }

    public Task<Answered<ReadOnlyMemory<byte>>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken) =>
        (Obstacle?.Invoke() is { } thrown ? throw thrown : _node?.QueryAsync(query, consistency == ReadConsistency.Linearizable))
        ?? Task.FromResult(new Answered<ReadOnlyMemory<byte>>(new LogIndex(_index), Machine.Query(query)));

    public void Dispose() => _meter.Dispose();

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        var values = ((IEnumerable<KeyValuePair<string, object>>)state!).ToDictionary();
        switch (eventId.Name)
        {
            case "Switched": Upgrades++; break;
            case "SwitchWaits": UpgradeWaits++; break;
            case nameof(ActorLog.Misread): Warnings.Add($"{values["Why"]}"); break;
            case nameof(ActorLog.QueryUnsupported): Warnings.Add($"query: {values["Why"]}"); break;
            case nameof(ActorLog.LargeState): LargeMembers.Add($"{values["Member"]}"); break;
            case nameof(ActorLog.MessageLost): Lost.Add($"{values["Message"]}: {values["Why"]}"); break;
            default: break;
        }
    }

    private void Keep(CommandContext context)
    {
        foreach (var effect in context.Emitted) _outbox.Add(effect);
        foreach (var effect in context.Withdrawn) _outbox.Remove(effect);
    }

    private ActorStateMachine NewMachine() => new(
        _catalog,
        _maxActive,
        new RecentCommands(max: 100, () => Now),
        (exception, actor) => Failures.Add($"{actor}: {exception.Message}"),
        _host)
    {
        OnGroups = stored => _count.OnStored(group: 0, stored),
    };

    /// <summary>Faults can hit only the calls that go through a client, as those to another group do.</summary>
    private sealed class RemoteCalls(ICallSender client) : ICallSender
    {
        public CallMeter Meter => client.Meter;

        public Task<Outcome> SendAsync(
            Call call, IdempotencyKey? key, ReadConsistency? consistency, CancellationToken stop, LocalSender? local = null) =>
            local is not null
                ? throw new RequestRefusedException(LocalCommand.NotTaken)
                : client.SendAsync(call, key, consistency, stop, local);

        public Task<ActorWaits> GetWaitsAsync(string key) => client.GetWaitsAsync(key);

        public ValueTask<IKindStates> StatesOfAsync(Type actor, Type state, CancellationToken cancellationToken) =>
            client.StatesOfAsync(actor, state, cancellationToken);
    }
}
