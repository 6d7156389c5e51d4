using System.Buffers;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Runtime;
using Raft.Simulation.Checks;
using Raft.Simulation.Clusters;
using Raft.Simulation.Handlers;
using Raft.Simulation.News;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Banking;

/// <summary>The clients of a bank, which use everything that actors can do. All groups share an audit and an operator.</summary>
/// <param name="program">The actors.</param>
internal class BankWorkload(ActorProgram program) : ActorWorkload(program)
{
    private const int Accounts = 6;
    private const int Journals = 2;
    private const double Keyed = 0.1;

    /// <summary>A group with a subscriber never hibernates.</summary>
    private const double Watched = 0.2;

    /// <summary>With the smallest limit of a run, the longest text needs three entries.</summary>
    private const int LongestText = 2500;

    private readonly Dictionary<string, ReadOnlyMemory<byte>> _states = [];
    private readonly List<Subscriber> _subscribers = [];
    private BankWorkload _first = null!;
    private Audit _audit = null!;
    private CardAudit _cards = null!;
    private MailAudit _mail = null!;
    private Postmaster _postmaster = null!;
    private Rollout _rollout = null!;
    private ClerkDeploys _deploys = null!;
    private Press _press = null!;
    private ActorCall? _repeated;
    private int _commands;

    /// <inheritdoc/>
    public override IEnumerable<WorkloadRule> Rules =>
        [.. base.Rules, .. _audit.Rules, .. _cards.Rules, .. _mail.Rules, _rollout.Rule, _press.Rule];

    /// <inheritdoc/>
    public override string? Unfinished => _audit.OpenAlarm is { } alarm
        ? $"the reminder of {alarm} has not come"
        : _cards.Waiting is { } card ? $"a reminder of {card} has not come"
        : _subscribers.Find(subscriber => subscriber.IsBehind) is { } behind ? $"{behind} lacks events"
        : _mail.Unfinished ?? base.Unfinished;

    protected Audit Audit => _audit;

    /// <summary>Whether subscribers ask this group for the events of its first actors.</summary>
    protected virtual bool HasSubscribers => true;

    /// <inheritdoc/>
    public override void Begin(SimulatedGroup group)
    {
        base.Begin(group);
        _first = (BankWorkload)group.World.Groups[0].Workload;
        (_audit, _rollout) = (_first._audit ?? new Audit(group), _first._rollout ?? new Rollout(group.World));
        _cards = _first._cards ?? new CardAudit(group, _audit);
        _deploys = _first._deploys ?? new ClerkDeploys(group.World) { HasShapes = () => _mail.HasShapes };
        _mail = _first._mail ?? new MailAudit(group, Catalog.Codec) { OnParcelSent = _deploys.OnParcelSent };
        _audit.OnStep = _mail.OnStep;
        _postmaster = _first._postmaster ?? new Postmaster(group.World, _mail, ProcessOf);
        _press = _first._press ?? new Press(group);
        var random = group.Random("subscribers");
        var accounts = Enumerable.Range(0, Accounts).Select(number => (nameof(Account), Account.NameOf(number)));
        foreach (var (kind, name) in accounts.Concat(Card.Names.Select(card => (nameof(Card), card))))
        {
            if (Catalog.GroupOf(kind, name) != group.Number || !HasSubscribers || !random.Chance(Watched)) continue;
            _subscribers.Add(new Subscriber(group, kind, name, Catalog.Codec, _audit));
        }
    }

    /// <inheritdoc/>
    public override Request NextRequest(int client, Random random)
    {
        var call = NextCall(random);
        var request = RequestOf(call);
        if (Press.Has(call)) return request;
        if (call.Message is not INumbered command)
            return random.Next(2) == 0 ? request : request with { Kind = RequestType.StaleQuery };
        _audit.OnInvoked(command);
        return random.NextDouble() < Keyed ? request with { Key = new IdempotencyKey($"k{command.Number}") } : request;
    }

    /// <inheritdoc/>
    public override void OnReturned(Operation operation)
    {
        if (operation is not { Outcome: OperationOutcome.Done, Request.Tag: ActorCall call } || Press.Has(call)) return;
        var outcome = Outcome.Parser.ParseFrom(operation.Result.Span);
        _audit.OnRefused(outcome.Refused);
        if (outcome.OutcomeCase != Outcome.OutcomeOneofCase.Result) return;
        var stamp = Catalog.Codec.Read<Receipt>(new ReadOnlySequence<byte>(outcome.Result.Memory)).Stamp;
        if (call.Message is Shred shred) _cards.OnShredded(shred, stamp);
        else if (call.Message is INumbered command) _audit.OnSucceeded(command, stamp);
        else _audit.OnAnswered(ActorKey.Of(call.Actor.Name, call.Name), operation.Index, stamp);
    }

    /// <inheritdoc/>
    public override void OnApplied(NodeView node, CommandContext context, ReadOnlyMemory<byte> command, IStateMachine machine)
    {
        _rollout.OnApplied(Group.NodeOf(node.Id), MachineOf(machine));
        base.OnApplied(node, context, command, machine);
    }

    /// <inheritdoc/>
    public override long Verify(IReadOnlyList<Operation> history)
    {
        if (_postmaster.Failure is { } failure) throw new InvalidOperationException(failure.ToString(), failure);
        foreach (var operation in history)
        {
            if (operation.Request.Tag is not ActorCall { Message: INumbered command }) continue;

            // These clients confirm no failure, so the operator may resend a parked command.
            if (operation.Outcome == OperationOutcome.NotDone || (operation.Outcome == OperationOutcome.Done
                && Outcome.Parser.ParseFrom(operation.Result.Span) is { HasResult: false, ParkedAs.IsEmpty: true }))
                _audit.OnNotSucceeded(command, operation.Outcome);
        }

        if (_first == this) _press.Check(new ActorStates(Catalog, FinalMachines), "at the end");
        return _first.Group.Observer.Violation is { } found ? throw new ViolationException(found) : base.Verify(history);
    }

    /// <inheritdoc/>
    public override void OnFaultsEnded()
    {
        _rollout.OnFaultsEnded();
        _deploys.OnFaultsEnded();
        _postmaster.HaveFaultsEnded = true;
    }

    /// <inheritdoc/>
    public override NamedActors ActorsOf(HostProcess process) => base.ActorsOf(process) with
    {
        Catalog = _deploys.Of(process).Catalogs.For(Catalog.Groups),
        LatestFormat = _rollout.Of(process) < Deployment.Upgraded ? 0 : Formats.Latest,
    };

    /// <inheritdoc/>
    public override void AddServices(IServiceCollection services, HostProcess? process) => services.AddSingleton(provider =>
        process is null
            ? new Office(IsChanged: false, Audit: null, Time: null)
            : new Office(_rollout.Of(process) == Deployment.Changed, _audit, provider.GetRequiredService<TimeProvider>())
            {
                Cards = _cards,
                Mail = _mail,
                Clerks = _deploys.Of(process),
            });

    /// <inheritdoc/>
    protected override void OnCommitted(CommandContext context, ActorStateMachine machine)
    {
        _rollout.OnCommitted(Group);
        List<(string Key, Trail State)> changed = [];
        foreach (var (key, record) in machine.Actors)
        {
            if (_states.GetValueOrDefault(key).Span.SequenceEqual(record.State.Span)) continue;
            if (Press.Has(ActorKey.Parse(key).Kind)) continue;
            changed.Add((key, StateOf(key, _states[key] = record.State)));
        }

        var owners = SlotMap.Of(machine.Slots.Owners);
        foreach (var name in Card.Names.Where(name => owners.OwnerOf(Catalog.SlotOf(nameof(Card), name)) == Group.Number))
        {
            var key = ActorKey.Of(nameof(Card), name);
            var (found, record) = machine.Actors.FirstOrDefault(actor => actor.Key == key);
            var state = found is null ? null : (CardState)StateOf(key, record.State);
            _cards.OnCommitted(context.Index.Value, key, state, record.Reminders ?? []);
        }

        _audit.OnCommitted(context.Index.Value, changed);
        _press.HasMovedWithoutOrder |= machine.Format < Formats.Inboxes && machine.Slots.Outgoing is not null;
        _mail.OnCommitted(Group.Number, isFirstGroup: Group.Number < Catalog.Groups, machine);
    }

    /// <inheritdoc/>
    protected override bool IsExplained(Exception failure) => failure is PlannedFailureException || base.IsExplained(failure);

    /// <summary>Returns the next message of a client, with a number of its own.</summary>
    /// <remarks>The query of a journal comes twice, so that the second one may get the objects of the first.</remarks>
    protected ActorCall NextCall(Random random)
    {
        var call = _repeated ?? _press.Next() ?? NextCall(random, ++_first._commands);
        _repeated = _repeated is null && call.Message is Look && call.Actor == typeof(Journal) ? call : null;
        return call;
    }

    private static ActorCall NextCardCall(Random random, int number)
    {
        var (name, tick) = (Card.Names[random.Next(Card.Names.Count)], random.Next(20, 100));
        return random.Next(20) switch
        {
            < 2 => ActorCall.To<Card, Receipt>(name, new Look()),
            < 7 => ActorCall.To<Card>(name, new BillEvery(number, random.Next(5) == 0 ? 0 : random.Next(1000, 1200))),
            < 10 => ActorCall.To<Card>(name, new ExpireAfter(number, random.Next(3000), IsDated: random.Next(2) == 0)),
            < 15 => ActorCall.To<Card>(name, new TickEvery(number, random.Next(5) == 0 ? 0 : tick)),
            < 17 => ActorCall.To<Card>(name, new Shred(number)),
            _ => ActorCall.To<Card>(name, new Reissue(number, tick, Shreds: random.Next(2) == 0, Fails: random.Next(3) == 0)),
        };
    }

    private Trail StateOf(string key, ReadOnlyMemory<byte> state) => ActorKey.Parse(key).Kind switch
    {
        nameof(Account) => Catalog.Codec.Read<AccountState>(new ReadOnlySequence<byte>(state)),
        nameof(Card) => Catalog.Codec.Read<CardState>(new ReadOnlySequence<byte>(state)),
        nameof(Clerk) => Catalog.Codec.Read<FirstLedger>(new ReadOnlySequence<byte>(state)),
        _ => Catalog.Codec.Read<JournalState>(new ReadOnlySequence<byte>(state)),
    };

    private ActorCall NextCall(Random random, int number)
    {
        var (name, other) = (Account.NameOf(random.Next(Accounts)), Account.NameOf(random.Next(Accounts)));
        var (journal, amount) = ($"j{random.Next(Journals) + 1}", random.Next(AccountState.Start));
        var length = random.Next(Group.Settings.MaxEntryBytes < LongestText ? LongestText : LongestText / 5);
        return random.Next(144) switch
        {
            < 12 => ActorCall.To<Account, Receipt>(name, new Look()),
            < 20 => ActorCall.To<Account>(name, new SetMoneyAside(number, amount / 2)),
            < 55 => ActorCall.To<Account>(name, new SendMoney(number, other, amount)),
            < 60 => ActorCall.To<Journal>(journal, new Rewrite(number, length)),
            < 64 => ActorCall.To<Journal, Receipt>(journal, new Look()),
            < 69 => ActorCall.To<Account>(name, new SetAlarm(number, TimeSpan.FromMilliseconds(40 * amount))),
            < 81 => ActorCall.To<Account>(name, new MoveMoney(number, amount / 3, Fails: random.Next(5) == 0)),
            < 96 => ActorCall.To<Account>(name, new Report(number, journal, TimeSpan.FromMilliseconds(3 * amount))),
            < 100 => ActorCall.To<Account>(name, new Misbehave(number, Hangs: random.Next(2) == 0, Listens: random.Next(2) == 0)),
            < 130 => NextCardCall(random, number),
            _ => MailCalls.Next(random, number),
        };
    }
}
