using System.IO.Hashing;
using System.Text;
using Google.Protobuf;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// The answers to a handler's queries on which its awaited commands may rest. Every later run gets the same ones: a new answer
/// would show the handler its own commands, and it might then send other ones. Thread-safe.
/// </summary>
internal sealed class QueryJournal
{
    public const int MaxQueries = 10_000;

    /// <summary>The journal of a callee travels in commands, so further answers leave only their hashes.</summary>
    private const int MaxOutcomeBytes = 64 << 10;

    /// <summary>The position of the entry which says that a run had more than <see cref="MaxQueries"/>.</summary>
    private const ulong Overflow = 0;

    private readonly Lock _lock = new();
    private readonly SortedDictionary<ulong, AwaitedCall> _earlier = [];
    private readonly Dictionary<ulong, int> _counts = [];
    private readonly List<AwaitedCall> _new = [];

    /// <summary>This run's commands, if they have a <see cref="CallJournal"/>, and how many new answers preceded each.</summary>
    private readonly List<(AwaitedCall? Command, int Answers)> _commands = [];
    private readonly List<Thrown> _causes = [];
    private long _bytes;
    private bool _hasDiverged;

    /// <param name="earlier">What earlier runs have left; their commands are ignored.</param>
    public QueryJournal(IEnumerable<AwaitedCall> earlier)
    {
        foreach (var query in earlier.Where(call => call.HasAnswerHash)) _earlier[query.Position] = query;
        _bytes = _earlier.Values.Sum(query => (long)query.Outcome.Length);
    }

    /// <summary>Returns a query's entry, which has an outcome if an earlier run has left one.</summary>
    public AwaitedCall Begin(Call query, string type)
    {
        var question = new XxHash3();
        question.Append(Encoding.UTF8.GetBytes($"{query.Kind} {type} {query.Name.Length} {query.Name}"));
        question.Append(query.Message.Span);
        var hash = question.GetCurrentHashAsUInt64();
        lock (_lock)
        {
            var count = _counts.GetValueOrDefault(hash) + 1;
            var position = unchecked(hash + (ulong)count);
            var known = _earlier.GetValueOrDefault(position);
            if (known is not null || _earlier.Count + _new.Count <= MaxQueries) _counts[hash] = count;
            RequireSameCourse(known is not null || !_earlier.ContainsKey(Overflow));
            return known ?? new AwaitedCall { Position = position };
        }
    }

    /// <summary>A query was answered. Its handler's exception is an answer too, but a failure of the library is not.</summary>
    /// <exception cref="ActorDefinitionException">An earlier run has acted on another answer.</exception>
    public void End(AwaitedCall query, Outcome outcome)
    {
        if (outcome.Setback != Setback.None || outcome is { HasFailed: true, Thrown: null }) return;
        var bytes = new Outcome(outcome) { Position = null }.ToByteString();
        var hash = XxHash3.HashToUInt64(bytes.Span);
        lock (_lock)
        {
            RequireSameCourse(!query.HasAnswerHash || query.AnswerHash == hash);
            var room = MaxQueries - _earlier.Count - _new.Count;
            if (query.HasAnswerHash || room < 0) return;
            var kept = _bytes + bytes.Length <= MaxOutcomeBytes ? bytes : ByteString.Empty;
            _bytes += kept.Length;
            _new.Add(new AwaitedCall { Position = room > 0 ? query.Position : Overflow, AnswerHash = hash, Outcome = kept });
        }
    }

    /// <summary>A command is about to be sent. Returns the answers since the previous one, which must be durable first.</summary>
    public List<AwaitedCall> Precede(AwaitedCall? command)
    {
        lock (_lock)
        {
            RequireSameCourse(true);
            var saved = _commands is [.., var last] ? last.Answers : 0;
            _commands.Add((command, _new.Count));
            return _new[saved..];
        }
    }

    /// <summary>An exception ends this attempt. A query that threw it, or one inside it, gets a new answer next time.</summary>
    public void OnFailed(Exception failure)
    {
        for (var cause = failure; cause is not null; cause = cause.InnerException)
        {
            if ((Outcomes.Of(cause)?.Thrown ?? HandlerExceptions.Describe(cause)) is not { } thrown) continue;
            lock (_lock) _causes.Add(thrown);
        }
    }

    /// <summary>Returns what binds the next attempt. An answer that only failed commands followed may be their cause.</summary>
    public List<AwaitedCall> Binding()
    {
        static bool IsVoid(AwaitedCall? command) => command is { HasFailed: true } && command.Awaited.All(IsVoid);
        lock (_lock)
        {
            var followed = _earlier.Values.Concat(_new.Take(_commands.FindLast(one => !IsVoid(one.Command)).Answers));
            return [.. followed.Where(query => !_causes.Contains(Outcome.Parser.ParseFrom(query.Outcome).Thrown))];
        }
    }

    /// <summary>A handler that catches the exception can't go on calling either.</summary>
    private void RequireSameCourse(bool isSame)
    {
        _hasDiverged |= !isSame;
        if (_hasDiverged)
            throw new ActorDefinitionException(
                $"The handler can't repeat its earlier run, whose awaited commands stay: it had more than {MaxQueries} queries "
                + $"or {MaxOutcomeBytes >> 10} KiB of answers before a command, and they may have changed. Query less.");
    }
}
