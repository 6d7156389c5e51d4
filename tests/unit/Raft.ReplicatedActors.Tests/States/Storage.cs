using System.Text.Json;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.States;
using Xunit;

namespace Raft.ReplicatedActors.Tests.States;

/// <summary>Stores values as a node does, including the check at its start.</summary>
/// <param name="options">The program's options.</param>
internal sealed class Storage(JsonSerializerOptions options)
{
    public static Storage Default { get; } = new(JsonSerializerOptions.Default);

    public JsonRaftCodec Plain { get; } = new(options);

    public StateCodec Codec => StateCodec.Of(Plain);

    public static Storage With(Action<JsonSerializerOptions> configure)
    {
        var options = new JsonSerializerOptions(JsonSerializerOptions.Default);
        configure(options);
        return new Storage(options);
    }

    public T Copy<T>(T state)
    {
        StoredJson.Require(Plain, [typeof(T)]);
        var bytes = Codec.WriteState(state, unknown: null);
        Assert.Null(new WriteBack(Codec, typeof(T)).FindChange(bytes));
        return Codec.ReadState<T>(bytes, out _);
    }

    public void Refuses<T>(T state, params string[] parts)
    {
        var failure = Assert.Throws<ActorDefinitionException>(() => Copy(state));
        Assert.All(parts, part => Assert.True(failure.Message.Contains(part, StringComparison.Ordinal), failure.Message));
    }
}

internal sealed class Box<T>(T value)
{
    public T Value { get; set; } = value;
}

internal sealed class Two<TFirst, TSecond>(TFirst first, TSecond second)
{
    public TFirst First { get; set; } = first;

    public TSecond Second { get; set; } = second;
}

internal static class Hold
{
    public static Box<T> One<T>(T value) => new(value);

    public static Two<TFirst, TSecond> Both<TFirst, TSecond>(TFirst first, TSecond second) => new(first, second);

    public static Two<T, T> Twice<T>(T value) => new(value, value);
}
