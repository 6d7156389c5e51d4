using Akka.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Configuration;
using Raft.ReplicatedActors.Machine;
using Raft.Simulation.Clusters;
using Raft.Simulation.Handlers;
using Raft.Simulation.News;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Backups;

/// <summary>
/// Payments by messages and by awaited calls, and backups meanwhile. Each backup is restored, and finishes its handlers.
/// </summary>
/// <param name="program">The actors.</param>
internal sealed class BackupWorkload(ActorProgram program) : ActorWorkload(program)
{
    private const int Payers = 5;
    private const int Payees = 3;

    private readonly Market _market = new(first: 0);
    private BackupWorkload _first = null!;
    private PaymentAudit _audit = null!;
    private Press _press = null!;
    private Task _backups = Task.CompletedTask;
    private int _payments;

    /// <inheritdoc/>
    public override IEnumerable<WorkloadRule> Rules => [.. base.Rules, .. _audit.Rules, _press.Rule];

    /// <inheritdoc/>
    public override string? Unfinished => _backups.IsCompleted ? base.Unfinished : "no backup succeeds";

    /// <summary>A handler may wait 30 s for the report of a crash, and its callers then fill a queue of two commands.</summary>
    internal override TimeSpan RecoveryTime => TimeSpan.FromMinutes(2);

    /// <inheritdoc/>
    public override void Begin(SimulatedGroup group)
    {
        base.Begin(group);
        _first = (BackupWorkload)group.World.Groups[0].Workload;
        _audit = _first._audit ?? new PaymentAudit(group);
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

    /// <inheritdoc/>
    public override void AddServices(IServiceCollection services, HostProcess? process) =>
        services.AddSingleton(_ => _first._market);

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
        if (_first == this) Check(FinalMachines, "at the end");
        return _first.Group.Observer.Violation is { } found ? throw new ViolationException(found) : base.Verify(history);
    }

    private void Restore(IReadOnlyList<ReadOnlyMemory<byte>> snapshots) => Check(
        [.. RestoredService.Of(Catalog, Group.World, snapshots).Groups.Select(one => one.Machine)],
        $"after a restore of the backup of {Group.Loop.Now.TotalSeconds:0.000} s");

    private void Check(ActorStateMachine[] groups, string when)
    {
        _audit.Check(Catalog, groups, when, isChecked: _ => true);
        _press.Check(new ActorStates(Catalog, groups), when);
    }
}
