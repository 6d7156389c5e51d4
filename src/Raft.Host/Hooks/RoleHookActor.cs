using System.Globalization;
using Akka;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;

namespace Raft.Host.Hooks;

/// <summary>
/// Runs an operator's scripts when the node of this process takes a role, one at a time and in order. From the leader's
/// script until the end of the follower's they count as a job, for which a planned change of the leader waits.
/// </summary>
internal sealed class RoleHookActor : ReceiveActor, IDisposable
{
    private readonly RoleHookOptions _options;
    private readonly GroupId _group;
    private readonly NodeId _node;
    private readonly RoleHookPlan _plan = new();
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly LeaderJobs _jobs;
    private readonly TimeSpan _timeout;
    private IDisposable? _job;
    private IActorRef? _asker;

    /// <summary>The role of the script that runs, and what kills it.</summary>
    private (RaftRole Role, CancellationTokenSource Stop)? _running;

    /// <param name="options">The scripts.</param>
    /// <param name="group">The Raft group.</param>
    /// <param name="node">The node.</param>
    public RoleHookActor(RoleHookOptions options, GroupId group, NodeId node)
    {
        _options = options;
        _group = group;
        _node = node;
        _timeout = options.TimeoutBeside(
            new SettingsReader(RaftConfig.ForGroup(Context.System.Settings.Config, group)).Duration("raft.leader-work-timeout"));
        _jobs = RunningGroups.Of(Context.System).JobsOf(group);
        Receive<RoleChanged>(changed => changed.Group == group && changed.Node == node, OnRoleChanged);
        Receive<Resign>(_ => OnResign());
        Receive<NodeHalted>(halted => halted.Group == group && halted.Node == node, _ => Skip(_plan.Stop()));
        Receive<Finish>(_ =>
        {
            _asker = Sender;
            Skip(_plan.Stop());
        });
        Receive<Ended>(OnEnded);
    }

    /// <summary>Cancels the current run.</summary>
    protected override void PostStop()
    {
        _running?.Stop.Cancel();
        Dispose();
    }

    public void Dispose()
    {
        _running?.Stop.Dispose();
        _job?.Dispose();
    }

    /// <summary>A node that gives up its leadership before it has got here runs no leader's script.</summary>
    private void OnRoleChanged(RoleChanged changed)
    {
        if (changed.Role == RaftRole.Leader)
        {
            var self = Self;
            if (_jobs.TryBegin(() => self.Tell(Resign.Instance)) is not { } job) return;
            _job?.Dispose();
            _job = job;
        }

        Skip(_plan.Take(changed));
    }

    /// <summary>A slow script of the leader would use up the time that the follower's has.</summary>
    private void OnResign()
    {
        if (_running is (RaftRole.Leader, var stop)) stop.Cancel();
        Skip(_plan.Resign());
    }

    private void Skip(IReadOnlyList<RoleHook> outdated)
    {
        foreach (var hook in outdated.Where(h => _options.ScriptOf(h.Role) is not null))
            _log.Warning("{0} term {1}: {2} is skipped because the role has changed again", _node, hook.Term, hook.Variable);
        RunNext();
    }

    private void RunNext()
    {
        if (_running is not null) return;
        while (_plan.Next() is { } hook)
        {
            if (_options.ScriptOf(hook.Role) is not { } script) continue;
            _running = (hook.Role, new CancellationTokenSource());
            _log.Info("{0} term {1}: {2} runs", _node, hook.Term, hook.Variable);
            RunAsync(hook, script, _running.Value.Stop.Token).PipeTo(Self);
            return;
        }

        if (!_plan.Leads)
        {
            _job?.Dispose();
            _jobs.Report(RaftRole.Leader, failure: null);
        }

        _asker?.Tell(Done.Instance);
        _asker = null;
    }

    private Task<Ended> RunAsync(RoleHook hook, string script, CancellationToken stop)
    {
        var (log, node) = (_log, _node);
        void Write(string line) => log.Info("{0} term {1}: {2}: {3}", node, hook.Term, hook.Variable, line);
        return Task.Run(async () => new Ended(
            hook, await HookProcess.RunAsync(script, VariablesOf(hook), _timeout, Write, stop).ConfigureAwait(false)));
    }

    private Dictionary<string, string> VariablesOf(RoleHook hook) => new()
    {
        ["RAFT_NODE_ID"] = _node.Value,
        ["RAFT_GROUP"] = _group.Value,
        ["RAFT_ROLE"] = hook.Role == RaftRole.Leader ? "leader" : "follower",
        ["RAFT_TERM"] = hook.Term.Value.ToString(CultureInfo.InvariantCulture),
        ["RAFT_LEADER_ID"] = hook.Leader?.Value ?? "",
    };

    private void OnEnded(Ended ended)
    {
        _running?.Stop.Dispose();
        _running = null;
        if (ended.Problem is { } problem)
            _log.Warning("{0} term {1}: {2} {3}", _node, ended.Hook.Term, ended.Hook.Variable, problem);
        _jobs.Report(ended.Hook.Role, ended.Problem is null ? null : $"{ended.Hook.Variable} {ended.Problem}.");
        RunNext();
    }

    /// <summary>The process ends: cancel the current run. The reply is <see cref="Done"/>, once no hook waits or runs.</summary>
    public sealed record Finish : INoSerializationVerificationNeeded
    {
        public static readonly Finish Instance = new();
    }

    /// <summary>The node is about to give up its leadership.</summary>
    private sealed record Resign : INoSerializationVerificationNeeded
    {
        public static readonly Resign Instance = new();
    }

    /// <summary>A run has ended.</summary>
    private sealed record Ended(RoleHook Hook, string? Problem) : INoSerializationVerificationNeeded;
}
