using System.Buffers;
using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>
/// Takes the exception of a handler to its caller. The caller creates only classes that its own program offers for that: the
/// declared ones, those beside the message's type, and a few of .NET. None of their constructors runs.
/// </summary>
internal static class HandlerExceptions
{
    private const int MaxMessageLength = 4000;
    private const int MaxBytes = 32 << 10;

    private static readonly StateCodec Codec = StateCodec.Of(new JsonRaftCodec(JsonSerializerOptions.Default));

    private static readonly Type[] Common =
    [
        typeof(Exception), typeof(ApplicationException), typeof(ArgumentException), typeof(ArgumentNullException),
        typeof(ArgumentOutOfRangeException), typeof(DivideByZeroException), typeof(FormatException),
        typeof(InvalidOperationException), typeof(KeyNotFoundException), typeof(NotImplementedException),
        typeof(NotSupportedException), typeof(OverflowException), typeof(TimeoutException), typeof(UnauthorizedAccessException),
    ];

    /// <summary>Runs the exception's own code, and never throws.</summary>
    public static Thrown Describe(Exception failure)
    {
        var thrown = new Thrown { Type = StoredName.Of(failure.GetType()).Full };
        thrown.IsPartial = !UserCode.Succeeds(() =>
        {
            thrown.Message = Encoding.UTF8.GetString(Encoding.UTF8.GetBytes([.. OwnMessageOf(failure).Take(MaxMessageLength)]));
            thrown.Fields.Add(FieldsOf(failure.GetType()).Select(
                field => Write(Fields.NameOf(field), field.FieldType, field.GetValue(failure))));
            thrown.Data.Add(failure.Data.Cast<DictionaryEntry>().Select(Write));
        });
        if (thrown.CalculateSize() <= MaxBytes) return thrown;
        return new Thrown { Type = thrown.Type, Message = thrown.Message, IsPartial = true };
    }

    /// <returns>The exception itself if it is declared, or else the failure around it; null if the failure has none.</returns>
    public static Exception? Rebuild(ActorFailedException failure, MessageHandler handler)
    {
        if (failure.Outcome is not Outcome { Thrown: { } thrown } outcome) return null;
        var own = thrown.IsPartial
            ? null
            : UserCode.OrDefault(() => ClassOf(thrown.Type, handler) is { } type ? Create(type, thrown) : null);
        if (own is not null && IsDeclared(own, handler)) return own;
#pragma warning disable CA2201 // It stands for a class that this program does not have.
        return new ActorFailedException(
            failure.Message, own ?? new Exception($"{StoredName.LocalOf(thrown.Type)}: {thrown.Message}"))
#pragma warning restore CA2201
        {
            Outcome = outcome,
        };
    }

    public static bool IsDeclared(Exception failure, MessageHandler handler) =>
        handler.Method.Throws.Any(type => type.IsInstanceOfType(failure));

    private static Type? ClassOf(string full, MessageHandler handler)
    {
        Assembly[] beside = [handler.Message.Assembly, .. handler.Method.Throws.Select(type => type.Assembly)];
        return ProgramTypes.WithLocalName(StoredName.LocalOf(full), beside)
            .Where(type => beside.Contains(type.Assembly) && !Fields.IsOfDotNet(type)).Concat(handler.Method.Throws)
            .Concat(Common)
            .FirstOrDefault(
                type => StoredName.Of(type).Full == full && type.IsAssignableTo(typeof(Exception)) && !type.IsAbstract);
    }

    private static Exception? Create(Type type, Thrown thrown)
    {
        FieldInfo[] fields = [.. FieldsOf(type)];
        if (!fields.Select(Fields.NameOf).SequenceEqual(thrown.Fields.Select(field => field.Name))) return null;
        var (created, root) = ((Exception)RuntimeHelpers.GetUninitializedObject(type), type);
        while (!Fields.IsOfDotNet(root)) root = root.BaseType!;
        root.GetConstructor([typeof(string), typeof(Exception)])!.Invoke(created, [thrown.Message, null]);
        foreach (var (field, value) in fields.Zip(thrown.Fields)) field.SetValue(created, Read(field.FieldType, value));
        foreach (var entry in thrown.Data)
            created.Data[entry.Name] = Read(Type.GetType($"System.{(TypeCode)entry.TypeCode}")!, entry);
        return created;
    }

    /// <summary>Some classes add their fields to the message, and will do so again in the copy.</summary>
    private static string OwnMessageOf(Exception failure) =>
        typeof(Exception).GetField("_message", Fields.Own)?.GetValue(failure) as string ?? failure.Message;

    private static IEnumerable<FieldInfo> FieldsOf(Type type) => Fields.Of(type)
        .Where(field => field.DeclaringType != typeof(Exception) && !Fields.IsGivenUp(field)
            && (!Fields.IsOfDotNet(field.DeclaringType!)
                || PlainTypes.IsScalar(Nullable.GetUnderlyingType(field.FieldType) ?? field.FieldType)))
        .OrderBy(Fields.NameOf, StringComparer.Ordinal);

    /// <summary>A value other than a number, a text, a date or a truth value arrives as its text.</summary>
    private static ThrownValue Write(DictionaryEntry entry)
    {
        var value = entry.Value is not Enum && Convert.GetTypeCode(entry.Value) > TypeCode.DBNull
            ? entry.Value
            : entry.Value?.ToString();
        var type = value?.GetType() ?? typeof(string);
        var written = Write($"{entry.Key}", type, value);
        written.TypeCode = (int)Type.GetTypeCode(type);
        return written;
    }

    private static ThrownValue Write(string name, Type type, object? value) =>
        new() { Name = name, Json = (ByteString)Invoke(nameof(WriteAs), type, value)! };

    private static object? Read(Type type, ThrownValue value) => Invoke(nameof(ReadAs), type, value.Json);

    private static object? Invoke(string method, Type type, object? argument) => typeof(HandlerExceptions)
        .GetMethod(method, BindingFlags.Static | BindingFlags.NonPublic)!.MakeGenericMethod(type).Invoke(null, [argument]);

    private static ByteString WriteAs<T>(T value) => UnsafeByteOperations.UnsafeWrap(Codec.Write(value));

    private static T ReadAs<T>(ByteString json) => Codec.Read<T>(new ReadOnlySequence<byte>(json.Memory));
}
