using System.IO.Hashing;
using System.Text;
using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// Matches the commands that one run of a handler sends to one method of one actor with those of the earlier runs. Each command
/// gets a number, from which its id derives, and each answer says which command it belongs to. A command whose arguments no
/// earlier one had <i>borrows</i> the answer that its number has, because its arguments may only have a new id or price. If the
/// owner of that answer comes after all, the borrower was a new command, and is sent again. Thread-safe.
/// </summary>
/// <param name="job">The handler's job.</param>
/// <param name="method">Names the receiver and the method.</param>
/// <param name="findEarlier">Returns the number under which the journal has a content; null if it has none.</param>
/// <param name="isNoted">Says whether the journal has a command under a number.</param>
internal sealed class CommandMatcher(ActorJob job, string method, Func<ByteString, int?> findEarlier, Predicate<int> isNoted)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<UInt128, int> _occurrences = [];
    private readonly Dictionary<ByteString, Command> _commands = [];

    /// <summary>The commands that have borrowed an answer, by the content of its owner.</summary>
    private readonly Dictionary<ByteString, Command> _borrowers = [];
    private readonly HashSet<int> _taken = [];
    private int _lowest = 1;
    private int _unrepaired;

    /// <summary>Whether an answer was found under another number than the one that its command had taken.</summary>
    public bool IsReordered { get; private set; }

    /// <summary>Whether the handler has got an answer that has turned out not to be the one to its command.</summary>
    public bool IsMisled => Volatile.Read(ref _unrepaired) > 0;

    /// <summary>Whether a command has kept an answer that was given to other arguments.</summary>
    public bool HasBorrowed
    {
        get
        {
            lock (_lock) return _borrowers.Count > 0;
        }
    }

    /// <summary>Whether this run has sent a command with a content.</summary>
    public bool Has(ByteString content)
    {
        lock (_lock) return _commands.ContainsKey(content);
    }

    /// <summary>Returns the answer to a command.</summary>
    /// <param name="call">The command.</param>
    /// <param name="send">Sends a command under the number in its mark, or answers it from the journal.</param>
    public async Task<Outcome> SendAsync(Call call, Func<Call, Task<Outcome>> send)
    {
        var (command, borrower) = Begin(call);
        var outcome = await PlaceAsync(command, call, send).ConfigureAwait(true);
        if (borrower?.Borrowed is not var (unsent, seen)) return outcome;
        var real = await PlaceAsync(borrower, unsent, send).ConfigureAwait(true);
        if (!borrower.Owns(real) || IsSame(real, seen)) Interlocked.Decrement(ref _unrepaired);
        return outcome;
    }

    private static bool IsSame(Outcome one, Outcome other) =>
        new Outcome(one) { Mark = null, Requester = other.Requester }.Equals(new Outcome(other) { Mark = null });

    /// <summary>Returns the new command, and the one that has borrowed its answer.</summary>
    private (Command Command, Command? Borrower) Begin(Call call)
    {
        // A date with a fraction of a second is taken for a reading of a clock.
        var hash = Arguments.Hash(
            method, call.Message.Span, date => date.Ticks % TimeSpan.TicksPerSecond != 0 || date == job.UtcNow);

        // An awaited command may itself come again under another id, and so with another identity.
        var scope = job.Call.Mark?.Content.ToBase64() ?? job.Identity;
        lock (_lock)
        {
            var occurrence = _occurrences[hash] = _occurrences.GetValueOrDefault(hash) + 1;
            var content = ByteString.CopyFrom(XxHash128.Hash(Encoding.UTF8.GetBytes($"{hash:x} {occurrence} {scope}")));
            if (_borrowers.Remove(content, out var borrower)) Interlocked.Increment(ref _unrepaired);
            return (_commands[content] = new Command(content), borrower);
        }
    }

    private async Task<Outcome> PlaceAsync(Command command, Call call, Func<Call, Task<Outcome>> send)
    {
        // The owner of an entry in the journal may be the next of several branches that begin together.
        if (findEarlier(command.Content) is null && isNoted(Lowest())) await Task.Yield();
        while (true)
        {
            var outcome = await (command.Sending = SendOnceAsync(command, call, send)).ConfigureAwait(true);
            command.Sending = null;
            if (command.Owns(outcome)) return outcome;
            Command? owner;
            lock (_lock)
            {
                if (!_commands.TryGetValue(outcome.Mark.Content, out owner) && _borrowers.TryAdd(outcome.Mark.Content, command))
                {
                    command.Borrowed ??= (call, outcome);
                    return outcome;
                }
            }

            // The owner gives back the number that it has tried, which may have the answer of this command.
            IsReordered = true;
            await (owner?.Sending ?? Task.CompletedTask)
                .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<Outcome> SendOnceAsync(Command command, Call call, Func<Call, Task<Outcome>> send)
    {
        var earlier = findEarlier(command.Content);
        int number;
        lock (_lock) _taken.Add(number = earlier ?? Lowest());
        call.Mark = new CallMark { Content = command.Content, Number = number };
        var outcome = await send(call).ConfigureAwait(true);
        if (!outcome.IsMovedFrom(call.Mark)) return outcome;
        lock (_lock)
        {
            _taken.Remove(number);
            _taken.Add(outcome.Mark.Number);
            (_lowest, IsReordered) = (Math.Min(_lowest, number), true);
        }

        return outcome;
    }

    /// <summary>Returns the lowest number that no command of this run has.</summary>
    private int Lowest()
    {
        lock (_lock)
        {
            while (_taken.Contains(_lowest)) _lowest++;
            return _lowest;
        }
    }

    private sealed class Command(ByteString content)
    {
        public ByteString Content => content;

        public Task<Outcome>? Sending { get; set; }

        /// <summary>The command and the answer that the handler has got for it, if that was another command's.</summary>
        public (Call Call, Outcome Seen)? Borrowed { get; set; }

        /// <summary>An earlier release does not say whom it answers.</summary>
        public bool Owns(Outcome outcome) => outcome.Mark is null || outcome.Mark.Content == Content;
    }
}
