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
/// <param name="positionOf">Names the receiver, the method and a number.</param>
/// <param name="journal">What failed attempts have sent; null if the handler is not retried.</param>
/// <param name="waitBriefly">Waits for a task, but not for long.</param>
internal sealed class CommandMatcher(
    ActorJob job, Func<int, string> positionOf, CallJournal? journal, Func<Task, Task> waitBriefly)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<UInt128, int> _occurrences = [];
    private readonly Dictionary<ByteString, MatchedCommand> _commands = [];
    private readonly HashSet<int> _taken = [];

    /// <summary>The numbers under which commands have found their answers while they tried other ones.</summary>
    private readonly HashSet<int> _found = [];

    /// <summary>Who has borrowed an answer, and who waits to do so; by the content of the answer's owner.</summary>
    private readonly Dictionary<ByteString, MatchedCommand> _borrowers = [];
    private readonly Dictionary<ByteString, TaskCompletionSource> _arrivals = [];

    /// <summary>The journal's commands that this run has not claimed, and the commands that wait for one of them.</summary>
    private readonly List<CallMark> _unclaimed = journal?.MarksOf(positionOf) ?? [];
    private readonly List<MatchedCommand> _unassigned = [];
    private readonly TaskCompletionSource _allClaimed = new();
    private int _lowest = 1;
    private int _unrepaired;

    /// <summary>Whether an answer was found under another number than the one that its command had taken.</summary>
    public bool IsReordered { get; private set; }

    /// <summary>Whether the handler has got an answer that has turned out not to be the one to its command.</summary>
    public bool IsMisled => _unrepaired > 0;

    public bool HasEqualCommands { get; private set; }

    public bool HasBorrowed => _borrowers.Count > 0;

    public IReadOnlyList<MatchedCommand> Commands()
    {
        lock (_lock) return [.. _commands.Values];
    }

    /// <summary>Returns the answer to a command.</summary>
    /// <param name="call">The command.</param>
    /// <param name="send">Sends a command under the number in its mark, or answers it from the journal.</param>
    public async Task<Outcome> SendAsync(Call call, Func<Call, Task<Outcome>> send)
    {
        var (command, borrower, arrival) = Begin(call);
        var placing = PlaceAsync(command, call, send);
        arrival?.SetResult();
        if (_unclaimed.Count == 0) _allClaimed.TrySetResult();
        var outcome = await placing.ConfigureAwait(true);
        if (borrower is null) return outcome;
        var real = await PlaceAsync(borrower, borrower.First!.Value.Call, send).ConfigureAwait(true);
        lock (_lock) _unrepaired -= !borrower.Owns(real) || borrower.HasSeen(real) ? 1 : 0;
        return outcome;
    }

    /// <summary>Returns the new command, the one that has borrowed its answer, and what wakes those that would.</summary>
    private (MatchedCommand Command, MatchedCommand? Borrower, TaskCompletionSource? Arrival) Begin(Call call)
    {
        var mark = new CallMark();
        var hash = Arguments.Hash(positionOf(0), call.Message.Span, OffsetOf, mark.Values);

        // An awaited command may itself come again under another id, and so with another identity.
        var scope = job.Call.Mark?.Content.ToBase64() ?? job.Identity;
        lock (_lock)
        {
            var occurrence = _occurrences[hash] = _occurrences.GetValueOrDefault(hash) + 1;
            HasEqualCommands |= occurrence > 1;
            mark.Content = ByteString.CopyFrom(XxHash128.Hash(Encoding.UTF8.GetBytes($"{hash:x} {occurrence} {scope}")));
            if (_borrowers.Remove(mark.Content, out var borrower)) (borrower.Borrowed, _unrepaired) = (null, _unrepaired + 1);
            _unclaimed.RemoveAll(earlier => earlier.Content == mark.Content);
            _arrivals.Remove(mark.Content, out var arrival);
            return (_commands[mark.Content] = new MatchedCommand(mark), borrower, arrival);
        }
    }

    /// <summary>A date that has the same fraction of a second as the handler's own derives from it, and moves with it.</summary>
    private long? OffsetOf(DateTimeOffset date) => (date - job.UtcNow).Ticks is var offset
        && (offset == 0 || (offset % TimeSpan.TicksPerSecond == 0 && date.Ticks % TimeSpan.TicksPerSecond != 0)) ? offset : null;

    private async Task<Outcome> PlaceAsync(MatchedCommand command, Call call, Func<Call, Task<Outcome>> send)
    {
        if (_unclaimed.Count > 0 && journal!.NumberOf(command.Mark.Content) is null)
            await AssignAsync(command).ConfigureAwait(true);
        for (; ; IsReordered = true)
        {
            call.Mark = new CallMark(command.Mark) { Number = TakeNumber(command) };
            var outcome = await (command.Sending = SendOnceAsync(call, send)).ConfigureAwait(true);
            command.Sending = null;
            if (command.Owns(outcome)) return outcome;
            await AwaitOwnerAsync(outcome.Mark.Content).ConfigureAwait(true);
            MatchedCommand? owner;
            lock (_lock)
            {
                if (!_commands.TryGetValue(outcome.Mark.Content, out owner) && _borrowers.TryAdd(outcome.Mark.Content, command))
                {
                    (command.Borrowed, command.First) = (outcome, command.First ?? (call, outcome));
                    return outcome;
                }
            }

            // The owner gives back the number that it has tried, which may have the answer of this command.
            await (owner?.Sending ?? Task.CompletedTask)
                .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Waits for the commands of other branches, and gives each number that is left to the most similar one.</summary>
    private async Task AssignAsync(MatchedCommand command)
    {
        lock (_lock) _unassigned.Add(command);
        await waitBriefly(_allClaimed.Task).ConfigureAwait(true);
        lock (_lock)
        {
            for (; _unclaimed is [var earlier, ..] && _unassigned.Count > 0; _unclaimed.RemoveAt(0))
            {
                if (!_taken.Add(earlier.Number)) continue;
                var heir = _unassigned.MaxBy(one => one.SharedWith(earlier))!;
                heir.Assigned = earlier.Number;
                _unassigned.Remove(heir);
            }

            _unassigned.Clear();
        }
    }

    private int TakeNumber(MatchedCommand command)
    {
        lock (_lock)
        {
            while (_taken.Contains(_lowest)) _lowest++;
            var number = journal?.NumberOf(command.Mark.Content) ?? command.Assigned ?? _lowest;
            command.Assigned = null;
            _taken.Add(number);
            return number;
        }
    }

    /// <summary>Gives the run's other branches time to send a command.</summary>
    private Task AwaitOwnerAsync(ByteString content)
    {
        TaskCompletionSource? arrival;
        lock (_lock)
        {
            if (_commands.ContainsKey(content)) return Task.CompletedTask;
            if (!_arrivals.TryGetValue(content, out arrival)) arrival = _arrivals[content] = new TaskCompletionSource();
        }

        return waitBriefly(arrival.Task);
    }

    private async Task<Outcome> SendOnceAsync(Call call, Func<Call, Task<Outcome>> send)
    {
        var outcome = await send(call).ConfigureAwait(true);
        if (!outcome.IsMovedFrom(call.Mark)) return outcome;
        lock (_lock)
        {
            _found.Add(outcome.Mark.Number);
            if (!_found.Contains(call.Mark.Number)) _taken.Remove(call.Mark.Number);
            _taken.Add(outcome.Mark.Number);
            (_lowest, IsReordered) = (Math.Min(_lowest, call.Mark.Number), true);
        }

        return outcome;
    }
}
