using System.Collections.Concurrent;
using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>
/// Keeps a caller from misreading the result of another build. A call names the shape that its caller expects, and the answer
/// has a shape only if that is another one, or if a later build may get the same answer. Thread-safe.
/// </summary>
/// <param name="codec">The program's codec.</param>
/// <param name="catalog">The program's actors.</param>
internal sealed class ResultShapes(StateCodec codec, ActorCatalog catalog)
{
    /// <summary>Null for a type with tuples, whose names only the method has.</summary>
    private readonly ConcurrentDictionary<Type, ShapeCheck?> _checks = new();
    private readonly ConcurrentDictionary<(Type Result, Type Message), ShapeCheck> _withTuples = new();

    /// <summary>Returns <see cref="Call.ResultShape"/> for a call.</summary>
    public ulong IdFor(MessageHandler handler) => handler.Result is { } type ? CheckOf(type, handler.Message).Id : 0;

    /// <summary>Returns <see cref="Outcome.ResultShape"/> for the answer to a call; empty unless its caller needs that.</summary>
    public ByteString TextFor(Call call, MessageHandler handler) =>
        handler.Result is { } type && CheckOf(type, handler.Message) is var own
        && (call.ResultShape != own.Id || call.Chain.Count > 0)
            ? own.Text
            : ByteString.Empty;

    /// <summary>Returns <see cref="Outcome.ResultShape"/> for a value that a later build may read.</summary>
    public ByteString TextOf(Type type, Type message) => CheckOf(type, message).Text;

    /// <param name="result">What <see cref="Outcomes.ResultOf(Outcome)"/> has returned.</param>
    /// <param name="message">The command or query; or a text that names the value.</param>
    /// <exception cref="ActorDefinitionException">This build can't read the result, or would misread it.</exception>
    public T Read<T>(ReadOnlyMemory<byte> result, object message)
    {
        if (Written.TryGet<Outcome>(result, out var answer)) result = answer.Result.Memory;
        if (Written.TryGet<T>(result, out var shared)) return shared;
        var own = CheckOf(typeof(T), message.GetType());
        var why = answer is { ResultShapeId: not 0 and var id } && id != own.Id
            ? "a build with another type of result has answered, in an earlier attempt"
            : own.FindMisreading(result, answer is { ResultShape.IsEmpty: false } ? answer.ResultShape : own.Text);
        try
        {
            return why is null ? codec.ReadShared<T>(result) : throw Misread(message, why);
        }
        catch (FormatException e)
        {
            throw Misread(message, e.Message.TrimEnd('.'));
        }
    }

    private static ActorDefinitionException Misread(object message, string why) => new(
        message is string subject ? $"This build would misread {subject}: {why}."
        : (message is ICommand
            ? $"The command {StoredName.Of(message.GetType()).Short} has taken effect, but this build would misread its result"
            : $"This build would misread the answer to {StoredName.Of(message.GetType()).Short}")
        + $": {why}. Undo the change, and use a new method for the new form.");

    private ShapeCheck CheckOf(Type type, Type message) =>
        _checks.GetOrAdd(
            type,
            static (one, with) => TupleNames.MayBeIn(one) ? null : new ShapeCheck(with, one, tuples: TupleNames.InBases(one)),
            codec)
        ?? _withTuples.GetOrAdd((type, message), static (key, self) => self.WithTuples(key.Result, key.Message), this);

    private ShapeCheck WithTuples(Type type, Type message) => new(codec, type, tuples: catalog.Kinds
        .OrderBy(kind => kind.Name, StringComparer.Ordinal).SelectMany(kind => kind.Handlers)
        .FirstOrDefault(handler => handler.Result == type && handler.Message.IsAssignableFrom(message))?.Method.ResultTuples);
}
