using System.IO.Hashing;
using System.Text;
using Google.Protobuf;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;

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

    /// <summary>Further answers keep only a hash of their result's shape, so a build with another one can't use them.</summary>
    private const int MaxShapeBytes = 16 << 10;

    /// <summary>Further dates in the arguments of a query must be the same in each run.</summary>
    private const int MaxDates = 4;

    /// <summary>The position of the entry which says that a run had more than <see cref="MaxQueries"/>.</summary>
    private const ulong Overflow = 0;

    private readonly Lock _lock = new();
    private readonly SortedDictionary<ulong, AwaitedCall> _earlier = [];

    /// <summary>The earlier queries that this run has not repeated yet, by their question.</summary>
    private readonly Dictionary<ulong, List<AwaitedCall>> _unasked;
    private readonly Dictionary<ulong, ulong> _positions = [];

    /// <summary>The keys of the actors that this run has asked, by <see cref="AwaitedCall.Method"/>.</summary>
    private readonly Dictionary<ulong, string> _receivers = [];
    private readonly HashSet<ulong> _questions = [];
    private readonly long _now;
    private readonly List<AwaitedCall> _new = [];

    /// <summary>This run's commands, if they have a <see cref="CallJournal"/>, and how many new answers preceded each.</summary>
    private readonly List<(AwaitedCall? Command, int Answers)> _commands = [];
    private readonly List<Thrown> _causes = [];
    private long _bytes;
    private long _shapeBytes;
    private bool _hasDiverged;

    /// <param name="earlier">What earlier runs have left; their commands are ignored.</param>
    /// <param name="now">The date at which this run has started.</param>
    public QueryJournal(IEnumerable<AwaitedCall> earlier, DateTimeOffset now)
    {
        foreach (var query in earlier.Where(call => call.HasAnswerHash)) _earlier[query.Position] = query;
        _unasked = _earlier.Values.Where(query => query.Position != Overflow).GroupBy(query => query.Question)
            .ToDictionary(same => same.Key, same => same.ToList());
        (_bytes, _now) = (_earlier.Values.Sum(query => (long)query.Outcome.Length), now.UtcTicks);
    }

    /// <summary>Whether this run has asked the same twice, apart from dates.</summary>
    public bool HasEqualQueries { get; private set; }

    /// <summary>
    /// Returns a query's entry, which has an outcome if an earlier run has left one. A date in the arguments counts as the same
    /// if it has moved by exactly as much as the handler's own date.
    /// </summary>
    public AwaitedCall Begin(Call query, string type)
    {
        var method = $"{query.Kind} {type} {query.Name.Length} {query.Name}";
        var entry = new AwaitedCall { Method = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(method)) };
        entry.Question = (ulong)Arguments.Hash(method, query.Message.Span, date =>
        {
            if (entry.Dates.Count == MaxDates) return null;
            entry.Dates.Add(date.UtcTicks);
            entry.AskedAt = _now;
            return 0;
        }, values: null);
        lock (_lock)
        {
            HasEqualQueries |= _questions.Count < MaxQueries && !_questions.Add(entry.Question);
            var known = Take(entry, mayHaveMoved: false) ?? Take(entry, mayHaveMoved: true);
            RequireSameCourse(known is not null || !_earlier.ContainsKey(Overflow));
            if (known is not null || _earlier.Count + _new.Count > MaxQueries) return known ?? entry;
            entry.Position = _positions.GetValueOrDefault(entry.Question, entry.Question);
            while (_earlier.ContainsKey(++entry.Position)) { }
            (_positions[entry.Question], _receivers[entry.Method]) = (entry.Position, ActorKey.Of(query.Kind, query.Name));
            return entry;
        }
    }

    /// <summary>A query was answered. Its handler's exception is an answer too, but a failure of the library is not.</summary>
    /// <exception cref="ActorDefinitionException">An earlier run has acted on another answer.</exception>
    public void End(AwaitedCall query, Outcome outcome)
    {
        if (outcome.Setback != Setback.None || outcome is { HasFailed: true, Thrown: null }) return;
        var answer = new Outcome(outcome) { Position = null, ResultShape = ByteString.Empty };
        var bytes = answer.ToByteString();
        var hash = XxHash3.HashToUInt64(bytes.Span);
        lock (_lock)
        {
            RequireSameCourse(!query.HasAnswerHash || query.AnswerHash == hash);
            var room = MaxQueries - _earlier.Count - _new.Count;
            if (query.HasAnswerHash || room < 0) return;
            var kept = _bytes + bytes.Length <= MaxOutcomeBytes ? bytes : ByteString.Empty;
            _bytes += kept.Length;
            if (!kept.IsEmpty && !outcome.ResultShape.IsEmpty) kept = WithShape(answer, outcome.ResultShape);
            var position = room > 0 ? query.Position : Overflow;
            _new.Add(new AwaitedCall(query) { Position = position, AnswerHash = hash, Outcome = kept });
        }
    }

    /// <summary>A command is about to be sent. Returns the answers since the previous one, which must be durable first.</summary>
    public List<AwaitedCall> Precede(Call call, AwaitedCall? command)
    {
        lock (_lock)
        {
            RequireSameCourse(true);
            var saved = _commands is [.., var last] ? last.Answers : 0;
            _commands.Add((command, _new.Count));
            foreach (var query in _new[saved..])
                if (_receivers.GetValueOrDefault(query.Method) == ActorKey.Of(call.Kind, call.Name)) query.Mark = call.Mark;
            return _new[saved..];
        }
    }

    /// <summary>
    /// Returns the earlier queries in whose place this run has asked with other arguments and got only other answers, which may
    /// show its own commands. Each comes with its receiver, and the command to that actor that followed it, if any.
    /// </summary>
    public List<(string Receiver, CallMark? Next)> Replaced()
    {
        lock (_lock)
        {
            if (_unasked.Count == 0) return [];
            var answers = _new.ToLookup(query => query.Method, query => query.AnswerHash);
            return [.. _unasked.Values.SelectMany(same => same)
                .Where(query => answers.Contains(query.Method) && !answers[query.Method].Contains(query.AnswerHash))
                .Select(query => (_receivers[query.Method], (CallMark?)query.Mark))];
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
        lock (_lock)
        {
            var last = _commands.FindLast(one => !CallJournal.IsVoid(one.Command));
            var followed = _earlier.Values.Concat(_new.Take(last.Answers));
            return [.. followed.Where(query => !_causes.Contains(Outcome.Parser.ParseFrom(query.Outcome).Thrown))];
        }
    }

    private ByteString WithShape(Outcome answer, ByteString shape)
    {
        if ((_shapeBytes += shape.Length) <= MaxShapeBytes) answer.ResultShape = shape;
        else answer.ResultShapeId = ShapeCheck.IdOf(shape);
        return answer.ToByteString();
    }

    private AwaitedCall? Take(AwaitedCall asked, bool mayHaveMoved)
    {
        var same = _unasked.GetValueOrDefault(asked.Question);
        var known = same?.Find(query => query.Dates.Zip(asked.Dates).All(
            dates => dates.First == dates.Second || (mayHaveMoved && dates.Second - dates.First == _now - query.AskedAt)));
        if (known is not null) same!.Remove(known);
        return known;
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
