using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.ReplicatedActors.Machine;
using Raft.Simulation.Clusters;
using Raft.Simulation.Handlers;
using Raft.Simulation.News;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Backups;

/// <summary>
/// Payments by messages and by awaited calls, and backups meanwhile, each of which is restored. A payment that it has must be as
/// at the end of the run: faults can leave one half done for good, but a backup must not.
/// </summary>
/// <param name="program">The actors.</param>
internal sealed class BackupWorkload(ActorProgram program) : ActorWorkload(program)
{
    public const string Whole = "backups have whole payments";

    private const int Payers = 5;
    private const int Payees = 3;

    private readonly List<(TimeSpan Time, Dictionary<int, string> Payments)> _restored = [];
    private BackupWorkload _first = null!;
    private WorkloadRule _whole = null!;
    private WorkloadRule _reruns = null!;
    private Press _press = null!;
    private Task _backups = Task.CompletedTask;
    private int _payments;

    /// <inheritdoc/>
    public override IEnumerable<WorkloadRule> Rules => [.. base.Rules, _whole, _reruns, _press.Rule];

    /// <inheritdoc/>
    public override string? Unfinished => _backups.IsCompleted ? null : "no backup succeeds";

    /// <inheritdoc/>
    public override void Begin(SimulatedGroup group)
    {
        base.Begin(group);
        _first = (BackupWorkload)group.World.Groups[0].Workload;
        _whole = _first._whole ?? new WorkloadRule(Whole, group);
        _reruns = _first._reruns ?? new WorkloadRule("second runs get the first answers", group);
        _press = _first._press ?? new Press(group);
        if (_first == this) _backups = new BackupOperator(group.World, Restore).RunAsync();
    }

    /// <summary>The first client waits longer than the nodes, and repeats a command only when a backup may have begun.</summary>
    public override ClientSettings SettingsOf(int client)
    {
        var usual = base.SettingsOf(client);
        return client > 0 ? usual : new ClientSettings(ConfigurationFactory.ParseString($$"""
            raft.client { request-timeout = 30s, search-after = 9s, failover-after = 9s }
            raft.client.retry-interval = {{(long)usual.RetryInterval.TotalMilliseconds}}ms
            raft.client.max-batch-bytes = {{usual.MaxBatchBytes}}
            raft.max-command-bytes = {{usual.MaxCommandBytes}}
            raft.max-session-replies = {{usual.MaxSessionReplies}}
            raft.session-timeout = {{(long)usual.SessionTimeout.TotalMilliseconds}}ms
            """).WithFallback(RaftConfig.Reference));
    }

    /// <summary>Payers await only those with higher numbers, so no two wait for each other.</summary>
    public override Request NextRequest(int client, Random random)
    {
        if (_press.Next() is { } typed) return RequestOf(typed);
        var (number, from, to) = (++_first._payments, random.Next(Payers), $"{random.Next(Payees)}");
        var via = from < Payers - 1 && random.Next(2) == 0 ? $"{random.Next(from + 1, Payers)}" : null;
        var work = TimeSpan.FromMilliseconds(random.Next(1, random.Next(10) == 0 ? 1500 : 100));
        return RequestOf(random.Next(10) switch
        {
            < 1 => ActorCall.To<Payee, int>(to, new CountPayments()),
            < 6 => ActorCall.To<Payer>($"{from}", new Send(number, to)),
            _ => ActorCall.To<Payer>($"{from}", new Pay(number, to, via, work)),
        });
    }

    /// <inheritdoc/>
    public override long Verify(IReadOnlyList<Operation> history)
    {
        if (_backups.Exception?.InnerException is { } failure) throw new InvalidOperationException(failure.Message, failure);
        var final = PaymentsOf(FinalMachines);
        if (_first == this) _press.Check(new ActorStates(Catalog, FinalMachines), "at the end");
        var seen = new ActorStates(Catalog, FinalMachines).Of<Payer, Ledger>().Max(payer => (int?)payer.Value.Misled);
        if (!_reruns.Holds(seen is null or 0))
            _reruns.Violated($"payment {seen} gets the answers to its own calls", "its committed run has got others");
        foreach (var (time, payments) in _restored)
        {
            var (number, actors) = payments.FirstOrDefault(payment => payment.Value != final.GetValueOrDefault(payment.Key));
            if (_whole.Holds(actors is null)) continue;
            _whole.Violated(
                $"payment {number} has changed {final.GetValueOrDefault(number, "nobody")} in the end",
                $"after a restore of the backup of {time.TotalSeconds:0.000} s it has changed {actors}");
        }

        return _first.Group.Observer.Violation is { } found ? throw new ViolationException(found) : base.Verify(history);
    }

    private void Restore(IReadOnlyList<ReadOnlyMemory<byte>> snapshots)
    {
        ActorStateMachine[] groups = [.. RestoredGroup.RestoreAll(Catalog, Group.World, snapshots).Select(one => one.Machine)];
        _restored.Add((Group.Loop.Now, PaymentsOf(groups)));
        _press.Check(new ActorStates(Catalog, groups), $"after a restore of the backup of {Group.Loop.Now.TotalSeconds:0.000} s");
    }

    /// <summary>Returns the actors that each payment has changed, each as often as it has.</summary>
    private Dictionary<int, string> PaymentsOf(IEnumerable<ActorStateMachine> groups)
    {
        var states = new ActorStates(Catalog, [.. groups]);
        return states.Of<Payer, Ledger>().Select(payer => (Name: $"Payer/{payer.Key}", payer.Value.Payments))
            .Concat(states.Of<Payee, Ledger>().Select(payee => (Name: $"Payee/{payee.Key}", payee.Value.Payments)))
            .SelectMany(actor => actor.Payments, (actor, number) => (actor.Name, Number: number))
            .GroupBy(part => part.Number, part => part.Name)
            .ToDictionary(payment => payment.Key, payment => string.Join(" and ", payment.Order(StringComparer.Ordinal)));
    }
}
