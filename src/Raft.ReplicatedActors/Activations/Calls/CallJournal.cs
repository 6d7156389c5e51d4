using System.IO.Hashing;
using System.Text;
using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// The commands that the attempts of one message have awaited. It stays with the message, so a command that has taken effect is
/// not sent again however late the next attempt comes, and one that has failed is. Its owner locks it for all but lookups.
/// </summary>
internal sealed class CallJournal
{
    /// <summary>The journal of a callee travels in commands. Further answers stay in their groups until they expire.</summary>
    private const int MaxOutcomeBytes = 128 << 10;

    /// <summary>The position of the entry for <see cref="WasMixedUp"/>.</summary>
    private const ulong MixedUp = 0;

    private readonly SortedDictionary<ulong, AwaitedCall> _calls = [];
    private readonly Dictionary<ByteString, AwaitedCall> _byContent = [];
    private long _bytes;

    /// <param name="earlier">What the earlier attempts have left.</param>
    public CallJournal(IEnumerable<AwaitedCall> earlier)
    {
        foreach (var call in earlier.Select(one => one.Clone()))
        {
            (_calls[call.Position], _bytes) = (call, _bytes + call.Outcome.Length);
            if (call.Mark is { } mark) _byContent[mark.Content] = call;
        }

        WasMixedUp = _calls.ContainsKey(MixedUp);
    }

    public IEnumerable<AwaitedCall> All => _calls.Values;

    /// <summary>Whether an earlier attempt has mixed up its commands, so that those in the journal may be wrong.</summary>
    public bool WasMixedUp { get; }

    /// <summary>Whether a command is known to have changed nothing.</summary>
    public static bool IsVoid(AwaitedCall? command) => command is { HasFailed: true } && command.Awaited.All(IsVoid);

    public void OnMixedUp() => _calls[MixedUp] = new AwaitedCall { Position = MixedUp };

    /// <summary>Returns the commands of one method and receiver that may have had an effect, by their numbers.</summary>
    public List<CallMark> MarksOf(Func<int, string> positionOf)
    {
        List<CallMark> marks = [];
        for (var number = 1; _calls.TryGetValue(HashOf(positionOf(number)), out var call); number++)
            if (call is { Mark: not null } and not { HasFailed: true, Awaited.Count: 0 }) marks.Add(call.Mark);
        return marks;
    }

    /// <summary>Whether an earlier attempt had a result for a command that is not among those of this one.</summary>
    public bool HasMoreThan(IEnumerable<MatchedCommand> commands) => _byContent.Count > 0 && _byContent.Keys
        .Except(commands.Select(command => command.Repeats))
        .Any(content => NumberOf(content) is not null && Outcome.Parser.ParseFrom(_byContent[content].Outcome).HasResult);

    /// <summary>Returns the number under which an earlier attempt has sent a content, unless another has it now.</summary>
    public int? NumberOf(ByteString content) =>
        _byContent.GetValueOrDefault(content)?.Mark is { } mark && mark.Content == content ? mark.Number : null;

    /// <summary>Returns the entry of a call. After a failure it has a new id, as the receiver remembers the old one.</summary>
    /// <param name="position">Identifies the call among those of the handler.</param>
    /// <param name="id">Its id if it is new.</param>
    /// <param name="mark">Its content, which an entry without an answer takes on.</param>
    public AwaitedCall Begin(string position, ByteString id, CallMark mark)
    {
        var hash = HashOf(position);
        var call = _calls.GetValueOrDefault(hash) ?? (_calls[hash] = new AwaitedCall { Position = hash, Id = id });
        if (call.HasFailed) (call.Id, call.HasFailed) = (ByteString.CopyFrom(XxHash128.Hash(call.Id.Span)), false);
        if (call.Outcome.IsEmpty) call.Mark = mark;
        return call;
    }

    /// <summary>A call was answered.</summary>
    /// <returns>Whether the next attempt can do without the receiver's memory of it.</returns>
    public bool End(AwaitedCall call, Outcome outcome)
    {
        if (outcome.Mark is { } mark) call.Mark = new CallMark(mark) { Number = call.Mark?.Number ?? mark.Number };
        call.HasFailed = !outcome.IsFinal();
        if (call.HasFailed && outcome.Awaited.Count == 0) return true;
        call.Awaited.Clear();
        call.Awaited.Add(outcome.Awaited);
        if (call.HasFailed) return true;

        // The entry has the mark, which so does not count towards the limit.
        var bytes = new Outcome(outcome) { Mark = null }.ToByteString();
        if (_bytes + bytes.Length > MaxOutcomeBytes) return false;
        (call.Outcome, _bytes) = (bytes, _bytes + bytes.Length);
        return true;
    }

    /// <summary>Later attempts get a failure again, instead of sending its command. No other build will change that.</summary>
    public void KeepFailure(AwaitedCall call, Outcome failure)
    {
        var kept = new Outcome(failure) { Mark = null, Setback = failure.HasRefused ? Setback.CallRefused : Setback.None };
        kept.Awaited.Clear();
        if (_bytes + kept.CalculateSize() > MaxOutcomeBytes)
            kept = failure.HasRefused ? Outcomes.CallRefused("It was refused before.") : Outcomes.Failed("It has failed before.");
        (call.Outcome, call.HasFailed) = (kept.ToByteString(), false);
        _bytes += call.Outcome.Length;
    }

    /// <summary>The next attempt sends a failed command again.</summary>
    public void ForgetFailure(AwaitedCall call) =>
        (_bytes, call.Outcome, call.HasFailed) = (_bytes - call.Outcome.Length, ByteString.Empty, true);

    private static ulong HashOf(string position) => XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(position));
}
