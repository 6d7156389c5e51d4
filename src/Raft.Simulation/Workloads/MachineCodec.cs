using System.Text;
using Raft.Actors.StateMachines;

namespace Raft.Simulation.Workloads;

/// <summary>
/// Turns the values of a test into the bytes of its state machine, and back. A string is always raw text, and an array of bytes
/// is itself. Other values need a typed state machine.
/// </summary>
internal class MachineCodec
{
    private readonly string _name;

    private MachineCodec(IStateMachine machine) => _name = machine.GetType().Name;

    public virtual bool IsTyped => false;

    public static MachineCodec Of(IStateMachine machine)
    {
        for (var type = machine.GetType(); type is not null; type = type.BaseType)
        {
            if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(RaftStateMachine<,,,>))
                return (MachineCodec)Activator.CreateInstance(
                    typeof(Typed<,,,>).MakeGenericType(type.GenericTypeArguments), machine)!;
        }

        return new MachineCodec(machine);
    }

    /// <summary>Returns the request with its bytes.</summary>
    /// <exception cref="FormatException">The state machine can't read it. The message is a clause.</exception>
    public Request Encode(Request request)
    {
        try
        {
            if (request.Value is { } value) request = request with { Payload = Raw(value) ?? Write(request.Kind, value) };
            Read(request.Kind, request.Payload);
            return request;
        }
        catch (Exception e)
        {
            // The constructors and setters of the user's types may throw anything.
            var what = request.Kind == RequestType.Command ? "command" : "query";
            var hint = request.Value is string ? ". A string is the raw text, so a JSON string needs its quotes" : "";
            throw new FormatException($"{_name} can't read the {what} '{request.Text}': {e.Message.TrimEnd('.')}{hint}", e);
        }
    }

    /// <summary>Returns the bytes that the state machine writes for a result or an answer.</summary>
    /// <exception cref="ArgumentException">It has no such results.</exception>
    public ReadOnlyMemory<byte> EncodeResult(RequestType kind, object result) => Raw(result) ?? WriteResult(kind, result);

    public virtual T ReadResult<T>(ReadOnlyMemory<byte> result) => throw Untyped(typeof(T));

    protected virtual ReadOnlyMemory<byte> Write(RequestType kind, object value) => throw Untyped(value.GetType());

    protected virtual ReadOnlyMemory<byte> WriteResult(RequestType kind, object value) => throw Untyped(value.GetType());

    protected virtual void Read(RequestType kind, ReadOnlyMemory<byte> bytes)
    {
    }

    private static ReadOnlyMemory<byte>? Raw(object value) => value switch
    {
        string text => Encoding.UTF8.GetBytes(text),
        byte[] bytes => bytes,
        _ => default(ReadOnlyMemory<byte>?),
    };

    private ArgumentException Untyped(Type type) =>
        new($"{_name} is no RaftStateMachine, so it has no codec for {type.Name}. Use text or bytes.");

    private sealed class Typed<TCommand, TResult, TQuery, TAnswer>(RaftStateMachine<TCommand, TResult, TQuery, TAnswer> machine)
        : MachineCodec(machine)
    {
        private readonly ExactCodec _codec = machine.Exact;

        public override bool IsTyped => true;

        public override T ReadResult<T>(ReadOnlyMemory<byte> result) => _codec.Read<T>(result, ReadAs.Extensible);

        protected override ReadOnlyMemory<byte> Write(RequestType kind, object value) =>
            kind == RequestType.Command ? WriteAs<TCommand>(value) : WriteAs<TQuery>(value);

        protected override ReadOnlyMemory<byte> WriteResult(RequestType kind, object value) =>
            kind == RequestType.Command ? WriteAs<TResult>(value) : WriteAs<TAnswer>(value);

        protected override void Read(RequestType kind, ReadOnlyMemory<byte> bytes)
        {
            if (kind != RequestType.Command) _codec.Read<TQuery>(bytes, ReadAs.Request);
            else if (_codec.Read<TCommand>(bytes, ReadAs.Request) is null) throw new FormatException("A command can't be null.");
        }

        private ReadOnlyMemory<byte> WriteAs<T>(object value)
        {
            // The compiler would widen a literal such as 5, if it knew the type.
            if (value is int number && value is not T && (long)number is T) value = (long)number;
            if (value is not T typed)
                throw new ArgumentException($"{value} is of type {value.GetType().Name}, but {_name} has {typeof(T).Name} here.");
            var bytes = _codec.WriteChecked(typed, out var loss);
            return loss is null ? bytes : throw new ArgumentException(loss);
        }
    }
}
