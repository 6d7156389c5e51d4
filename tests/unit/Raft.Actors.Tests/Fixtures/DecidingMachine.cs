using System.Buffers;
using System.Collections.Concurrent;
using Raft.Actors.Deciding;
using Raft.Actors.Execution;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Tests.Fixtures;

/// <summary>
/// Decides a text as that text in capitals, and applies it as a <see cref="TextMachine"/>. Commands and queries that begin with
/// <see cref="Slow"/> wait for the test.
/// </summary>
internal sealed class DecidingMachine(TextMachine texts) : IDecidingStateMachine, IHasCapabilities
{
    public const string Slow = "slow";

    /// <summary>A command whose decision is void.</summary>
    public const string Unfit = "unfit";

    private readonly ConcurrentQueue<string> _calls = new();

    /// <summary>The calls about deciding so far.</summary>
    public IReadOnlyList<string> Calls => [.. _calls];

    /// <summary>What it had applied when its last term ended; null if none has.</summary>
    public IReadOnlyList<string>? AppliedAtEnd { get; private set; }

    public IStateMachineTurns Turns { get; private set; } = null!;

    public IDecidingLeader Leader { get; private set; } = null!;

    public List<IPendingCommand> Commands { get; } = [];

    public List<IPendingQuery> Queries { get; } = [];

    public bool WantsSnapshot { get; set; }

    public int LatestFormat => 3;

    public Capabilities Capabilities => new() { Waiting = new(TryBeginQuery, Attach, Detach) };

    public void Attach(IStateMachineTurns turns) => Turns = turns;

    public bool IsAwaited(ReadOnlyMemory<byte> command) => false;

    public void Detach() => _calls.Enqueue("detach");

    public void BeginTerm(IDecidingLeader leader)
    {
        Leader = leader;
        _calls.Enqueue($"begin after {texts.Applied.Count}");
    }

    public void OnReadersChanged() => _calls.Enqueue($"format {Leader.Members.Format}");

    public void EndTerm()
    {
        AppliedAtEnd = texts.Applied;
        _calls.Enqueue("end");
    }

    public void Decide(IPendingCommand command)
    {
        var text = TextMachine.Text(command.Command);
        _calls.Enqueue(text);
        if (text.StartsWith(Slow, StringComparison.Ordinal)) Commands.Add(command);
        else command.Append(TextMachine.Bytes(text.ToUpperInvariant()));
    }

    public void OnNotApplied(ReadOnlyMemory<byte> decision) => _calls.Enqueue($"lost {TextMachine.Text(decision)}");

    public bool TryBeginQuery(ReadOnlyMemory<byte> query, IPendingQuery pending)
    {
        if (!TextMachine.Text(query).StartsWith(Slow, StringComparison.Ordinal)) return false;
        Queries.Add(pending);
        return true;
    }

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        context.IsVoid = TextMachine.Text(command).Equals(Unfit, StringComparison.OrdinalIgnoreCase);
        return context.IsVoid ? default : texts.Apply(context, command);
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => texts.Query(query);

    public void TakeSnapshot(IBufferWriter<byte> snapshot) => texts.TakeSnapshot(snapshot);

    public void Restore(ReadOnlySequence<byte> snapshot) => texts.Restore(snapshot);
}
