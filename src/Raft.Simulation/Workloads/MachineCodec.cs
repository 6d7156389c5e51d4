using System.Globalization;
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

    /// <summary>Returns whether a result or an answer has the bytes or the value of the expected one.</summary>
    /// <param name="kind">The type of the request.</param>
    /// <param name="result">What the state machine wrote.</param>
    /// <param name="expected">The value of the test.</param>
    /// <param name="text">That value for a message.</param>
    /// <exception cref="ArgumentException">The state machine has no such results.</exception>
    public virtual bool IsResult(RequestType kind, ReadOnlyMemory<byte> result, object? expected, out string text)
    {
        if (expected is null)
            throw new ArgumentException($"The results of {_name} are bytes, and never null. To accept any, use ExpectDone().");
        var bytes = Raw(expected) ?? throw Untyped(expected.GetType());
        text = Encoding.UTF8.GetString(bytes.Span);
        return bytes.Span.SequenceEqual(result.Span);
    }

    /// <summary>Reads a result or an answer as the state machine's own type, and casts it.</summary>
    /// <exception cref="InvalidCastException">It is no <typeparamref name="T"/>.</exception>
    public virtual T ReadResult<T>(RequestType kind, ReadOnlyMemory<byte> result) => throw Untyped(typeof(T));

    protected virtual ReadOnlyMemory<byte> Write(RequestType kind, object value) => throw Untyped(value.GetType());

    protected virtual void Read(RequestType kind, ReadOnlyMemory<byte> bytes)
    {
    }

    private static ReadOnlyMemory<byte>? Raw(object value) => value switch
    {
        string text => Encoding.UTF8.GetBytes(text),
        byte[] bytes => bytes,
        _ => default(ReadOnlyMemory<byte>?),
    };

    private static string NameOf(Type type) => Nullable.GetUnderlyingType(type) is { } plain ? $"{plain.Name}?" : type.Name;

    private ArgumentException Untyped(Type type) =>
        new($"{_name} is no RaftStateMachine, so it has no codec for {type.Name}. Use text or bytes.");

    private sealed class Typed<TCommand, TResult, TQuery, TAnswer>(RaftStateMachine<TCommand, TResult, TQuery, TAnswer> machine)
        : MachineCodec(machine)
    {
        private readonly ExactCodec _codec = machine.Exact;

        public override bool IsTyped => true;

        public override bool IsResult(RequestType kind, ReadOnlyMemory<byte> result, object? expected, out string text) =>
            kind == RequestType.Command ? Is<TResult>(result, expected, out text) : Is<TAnswer>(result, expected, out text);

        public override T ReadResult<T>(RequestType kind, ReadOnlyMemory<byte> result) =>
            kind == RequestType.Command ? Cast<TResult, T>(result) : Cast<TAnswer, T>(result);

        protected override ReadOnlyMemory<byte> Write(RequestType kind, object value) =>
            kind == RequestType.Command ? BytesOf(As<TCommand>(value)) : BytesOf(As<TQuery>(value));

        protected override void Read(RequestType kind, ReadOnlyMemory<byte> bytes)
        {
            if (kind != RequestType.Command) _codec.Read<TQuery>(bytes, ReadAs.Request);
            else if (_codec.Read<TCommand>(bytes, ReadAs.Request) is null) throw new FormatException("A command can't be null.");
        }

        /// <summary>JSON would read a result as any type with the same members, such as a sibling.</summary>
        private T Cast<TOwn, T>(ReadOnlyMemory<byte> result) => _codec.Read<TOwn>(result, ReadAs.Extensible) switch
        {
            T typed => typed,
            null when typeof(T).IsAssignableFrom(typeof(TOwn)) => default!,
            var other => throw new InvalidCastException(
                $"The result is {(other is null ? "null" : $"of type {other.GetType().Name}")}, not {NameOf(typeof(T))}."),
        };

        private bool Is<T>(ReadOnlyMemory<byte> result, object? expected, out string text)
        {
            var isReadable = TryRead(result, ReadAs.Extensible, out T actual);
            if (expected is null)
            {
                text = "null";
                return isReadable && actual is null;
            }

            T value;
            if (Raw(expected) is { } raw)
            {
                text = Encoding.UTF8.GetString(raw.Span);
                if (raw.Span.SequenceEqual(result.Span)) return true;
                if (!TryRead(raw, ReadAs.Request, out value)) return false;
            }
            else
            {
                value = As<T>(expected);
                text = Encoding.UTF8.GetString(BytesOf(value).Span);
            }

            // A record with a list equals no other one, and equal values such as 5 and 5.0 have different bytes.
            return _codec.WriteChecked(value, out _).Span.SequenceEqual(result.Span)
                || (isReadable && EqualityComparer<T>.Default.Equals(value, actual));
        }

        private bool TryRead<T>(ReadOnlyMemory<byte> bytes, ReadAs purpose, out T value)
        {
            try
            {
                value = _codec.Read<T>(bytes, purpose);
                return true;
            }
            catch (Exception)
            {
                // The user's codec and types may throw anything.
                value = default!;
                return false;
            }
        }

        private T As<T>(object value)
        {
            // The compiler would widen a literal such as 5, if it knew the type.
            var type = Nullable.GetUnderlyingType(typeof(T)) ?? typeof(T);
            if (value is int && (type == typeof(long) || type == typeof(double) || type == typeof(decimal)))
                value = Convert.ChangeType(value, type, CultureInfo.InvariantCulture);
            return value is T typed
                ? typed
                : throw new ArgumentException(
                    $"{value} is of type {value.GetType().Name}, but {_name} has {NameOf(typeof(T))} here.");
        }

        private ReadOnlyMemory<byte> BytesOf<T>(T value)
        {
            var bytes = _codec.WriteChecked(value, out var loss);
            return loss is null ? bytes : throw new ArgumentException(loss);
        }
    }
}
