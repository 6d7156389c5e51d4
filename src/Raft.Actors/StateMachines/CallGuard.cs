using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Protocol;
using Raft.Actors.Stacks;

namespace Raft.Actors.StateMachines;

/// <summary>
/// Names the command at which a state machine hangs, throws or ends its process, and keeps from it those that an operator skips.
/// The state machine's actor calls it; <see cref="Alarm"/> and <see cref="FailedAt"/> are for the node's thread.
/// </summary>
#pragma warning disable CA1001 // The state machine's actor stops it, and starts it again after a restart.
internal sealed class CallGuard
#pragma warning restore CA1001
{
    /// <summary>Once can be chance: a process that is killed under load often is in some command.</summary>
    private const int EndingsBeforeHalt = 2;

    private readonly CallLimits _limits;
    private readonly ILoggingAdapter _log;
    private readonly CallWatchdog _watchdog;
    private readonly long _seed;
    private ApplyMarker? _marker;
    private CommandId _fatal;
    private bool _canSkip = true;
    private bool _hasWarned;

    public CallGuard(CallLimits limits, IActionScheduler scheduler, ILoggingAdapter log)
    {
        (_limits, _log, _seed) = (limits, log, CommandId.SeedOf(limits.Group));
        _watchdog = new CallWatchdog(
            scheduler,
            limits.Timeout,
            limits.IsDebugged,
            OnStuck,
            () => log.Info("The state machine of {Node} has returned.", limits.Node));
    }

    /// <summary>Takes the stacks of the threads that are within a class; see <see cref="ThreadStacks.WithinAsync"/>.</summary>
    public Func<Type, Task<IReadOnlyList<string>>> Stacks { get; set; } = ThreadStacks.WithinAsync;

    /// <summary>Says which call does not return; null if there is none.</summary>
    public string? Alarm => _watchdog.Stuck is { } call ? AlarmOf(call) : null;

    /// <summary>Says at which command the state machine threw, and how to skip it; null if it failed elsewhere.</summary>
    public string? FailedAt { get; private set; }

    /// <summary>The state machine's actor starts: finds out how the previous process ended.</summary>
    public void Start()
    {
        if (_limits.MarkerFolder.Length == 0) return;
        var path = Path.Combine(_limits.MarkerFolder, $"{_limits.Group}.{_limits.Node}.applying");
        try
        {
            _marker = new ApplyMarker(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            _log.Warning("{Node} can't use {Path}, so it can't name a command that ends its process: {Reason}",
                _limits.Node, path, e.Message);
        }

        if (_marker?.Interrupted is not var (command, times)) return;
        _log.Warning("The previous process of {Node} ended while group {Group} applied command {Command}.",
            _limits.Node, _limits.Group, command.ToString());
        if (times >= EndingsBeforeHalt) _fatal = command;
    }

    /// <summary>Returns the check of the entries that this start applies again; null if there is no file for it.</summary>
    public ReplayCheck? CheckReplay(ReplicaHashes hashes) => _marker is null ? null : new ReplayCheck(_marker, hashes);

    /// <summary>The state machine's actor has stopped.</summary>
    public void Stop()
    {
        if (_watchdog.Current is CommandContext { Entry: { } entry } context)
            FailedAt = $"It failed at {Describe(context)}." + (_canSkip
                ? " The last resort is that all nodes skip the command, which loses it even if it was acknowledged: "
                    + $"set raft.skip-commands to {CommandId.Of(entry, _seed)} on each (docs/operate/state-machine.md)."
                : "");
        _watchdog.Leave();
        _marker?.Dispose();
    }

    /// <summary>Returns whether the operator has the state machine skip a command.</summary>
    /// <param name="entry">The command.</param>
    /// <param name="canSkip">Whether the state machine allows that.</param>
    public bool Skips(LogEntry entry, bool canSkip = true)
    {
        _canSkip = canSkip;
        foreach (var named in _limits.Skipped)
        {
            if (named.Index != entry.Index || named != CommandId.Of(entry, _seed)) continue;
            _log.Warning(
                canSkip
                    ? "{Node} skips command {Command} of group {Group}, as raft.skip-commands says."
                    : "{Node} applies command {Command} of group {Group} despite raft.skip-commands: later ones build on it.",
                _limits.Node, named.ToString(), _limits.Group);
            return canSkip;
        }

        return false;
    }

    /// <summary>Makes the state machine apply a command.</summary>
    /// <exception cref="InvalidOperationException">
    /// The command has ended the previous processes. The node halts with its name, and the next start tries it again.
    /// </exception>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public ReadOnlyMemory<byte> Apply(IStateMachine machine, CommandContext context, LogEntry entry)
    {
        context.Entry = entry;
        _watchdog.Enter(context);
        if (_marker is not null && !_limits.IsDebugged())
        {
            var command = CommandId.Of(entry, _seed);
            if (command == _fatal) throw new InvalidOperationException("the last processes all ended within the same command");
            _marker.Enter(command);
        }

        var result = machine.Apply(context, entry.Command);
        _marker?.Leave(entry.Index);
        _watchdog.Leave();
        if (!context.IsUnreadable || _hasWarned) return result;
        _hasWarned = true;
        _log.Warning(
            "{Node} can't read {Command} of group {Group}, and {Treatment} it and others like it. If they are valid, run a build "
            + "that reads them before a snapshot drops them. {Why}",
            _limits.Node, Describe(context), _limits.Group, context.Misreading is null ? "ignores" : "applies what it can of",
            context.Misreading ?? "");
        return result;
    }

    /// <summary>Makes the state machine answer a query.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public ReadOnlyMemory<byte> Query(IStateMachine machine, Query query)
    {
        _watchdog.Enter(query);
        try
        {
            return machine.Query(query.Payload);
        }
        finally
        {
            _watchdog.Leave();
        }
    }

    private void OnStuck(object call)
    {
        _log.Error("{Alarm}", AlarmOf(call));
        _ = LogStackAsync(call);
    }

    /// <summary>The profiler knows no groups, so the threads of other stuck state machines appear, too.</summary>
    private async Task LogStackAsync(object call)
    {
        try
        {
            var stacks = await Stacks(typeof(CallGuard)).ConfigureAwait(false);
            if (stacks.Count == 0 && _watchdog.Stuck == call) throw new IOException("No sample has its thread.");
            foreach (var stack in _watchdog.Stuck == call ? stacks : [])
                _log.Error("A state machine of {Node} is stuck here:\n{Stack}", _limits.Node, stack);
        }
        catch (IOException e)
        {
            _log.Warning("{Node} can't take the stack of its state machine: {Reason} Attach a debugger to process {Process}.",
                _limits.Node, e.Message, Environment.ProcessId);
        }
    }

    /// <summary>Health checks need no token, so the stack is only in the log.</summary>
    private string AlarmOf(object call) =>
        $"The state machine of {_limits.Node} in group {_limits.Group} has not returned from {Describe(call)} within "
        + "raft.apply-timeout. The node logs its stack.";

    private string Describe(object call)
    {
        if (call is not CommandContext { Entry: { } entry } context) return $"a query of {((Query)call).Payload.Length} bytes";
        var type = context.CommandType switch { Type known => $"{known.Name}, ", string name => $"{name}, ", _ => "" };
        return $"command {CommandId.Of(entry, _seed)} (index {entry.Index}, {type}{entry.Command.Length} bytes)";
    }
}

/// <summary>The settings of a <see cref="CallGuard"/>.</summary>
/// <param name="Node">The node.</param>
/// <param name="Group">Its group.</param>
/// <param name="Timeout"><c>raft.apply-timeout</c>.</param>
/// <param name="MarkerFolder"><c>raft.apply-marker-folder</c>.</param>
/// <param name="Skipped"><c>raft.skip-commands</c>.</param>
internal sealed record CallLimits(NodeId Node, GroupId Group, TimeSpan Timeout, string MarkerFolder, CommandId[] Skipped)
{
    /// <summary>Whether a debugger is attached, which may hold a call, or end the process within it.</summary>
    public Func<bool> IsDebugged { get; init; } = static () => false;
}
