using System.Buffers;
using System.Collections.Concurrent;
using System.Text;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Tests.Fixtures;

/// <summary>
/// Commands are texts; a result names the index, and an answer lists all commands. The text <see cref="Boom"/> throws, as a
/// command and as a query.
/// </summary>
internal sealed class TextMachine : IStateMachine
{
    public const string Boom = "boom";

    /// <summary>A command at which the state is lost.</summary>
    public const string Lose = "lose";

    /// <summary>The command at which memory runs out.</summary>
    public const string Exhaust = "exhaust";

    /// <summary>A command after which snapshots fail.</summary>
    public const string Unwritable = "unwritable";

    /// <summary>A command that is not applied before <see cref="GoOn"/>.</summary>
    public const string Wait = "wait";

    /// <summary>The start of a command that emits the rest of its text.</summary>
    public const string Emit = "emit ";

    /// <summary>The start of a command that emits the rest of its text after <see cref="Delay"/>.</summary>
    public const string EmitLater = "emit later ";

    /// <summary>A command that withdraws the newest effect.</summary>
    public const string Withdraw = "withdraw";

    /// <summary>The delay of a later effect.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromSeconds(10);

    private readonly object _lock = new();
    private readonly ConcurrentQueue<string> _applied = new();
    private bool _goesOn;
    private Guid _emitted;

    /// <summary>All commands applied so far, as <c>index:command</c>.</summary>
    public IReadOnlyList<string> Applied => [.. _applied];

    /// <summary>Lets the state machine apply <see cref="Wait"/>.</summary>
    public void GoOn()
    {
        lock (_lock)
        {
            _goesOn = true;
            Monitor.PulseAll(_lock);
        }
    }

    public static ReadOnlyMemory<byte> Bytes(string text) => Encoding.UTF8.GetBytes(text);

    public static string Text(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);

    public ReadOnlyMemory<byte> Apply(LogEntry entry) =>
        Apply(new CommandContext(entry.Index, entry.Term, entry.Time), entry.Command);

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        var text = Text(command);
        if (text == Boom) throw new InvalidOperationException("The command went boom.");
        if (text == Lose) throw new StateLostException("The state is lost.");
        if (text == Exhaust) throw new InsufficientMemoryException();
        if (text == Wait) AwaitGoOn();
        if (text == Withdraw) context.Withdraw(_emitted);
        else if (text.StartsWith(EmitLater, StringComparison.Ordinal))
            _emitted = context.Emit(command[EmitLater.Length..], Delay);
        else if (text.StartsWith(Emit, StringComparison.Ordinal)) _emitted = context.Emit(command[Emit.Length..]);
        _applied.Enqueue($"{context.Index}:{text}");
        return Bytes($"{context.Index}:{text}");
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) =>
        Text(query) == Boom
            ? throw new InvalidOperationException("The question went boom.")
            : Bytes(string.Join(' ', _applied));

    public void TakeSnapshot(IBufferWriter<byte> snapshot)
    {
        if (_applied.Any(text => text.EndsWith(Unwritable, StringComparison.Ordinal)))
            throw new InvalidOperationException("The state can't be written.");
        Encoding.UTF8.GetBytes(string.Join(' ', _applied), snapshot);
    }

    private void AwaitGoOn()
    {
        lock (_lock)
        {
            while (!_goesOn && Monitor.Wait(_lock, TimeSpan.FromSeconds(30)))
            {
            }
        }
    }

    public void Restore(ReadOnlySequence<byte> snapshot)
    {
        _applied.Clear();
        foreach (var text in Encoding.UTF8.GetString(snapshot).Split(' ', StringSplitOptions.RemoveEmptyEntries))
            _applied.Enqueue(text);
    }
}
