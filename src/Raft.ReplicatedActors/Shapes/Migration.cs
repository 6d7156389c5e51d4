using System.Reflection;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Shapes;

/// <summary>The program's way from one version of a state to the next. Its methods run the program's code.</summary>
/// <param name="From">The earlier type.</param>
/// <param name="To">The later type.</param>
internal abstract record Migration(Type From, Type To)
{
    public abstract bool HasWayBack { get; }

    /// <summary>The program's method behind <see cref="Forward"/>.</summary>
    public abstract MethodInfo Method { get; }

    /// <inheritdoc cref="Initializers.SourceIn" path="/summary"/>
    public abstract string? Source { get; }

    /// <summary>Reads a state of the earlier type, and names the stored members that this type lacks.</summary>
    public abstract (object State, IEnumerable<string> Unknown) Read(StateCodec codec, ReadOnlyMemory<byte> earlier);

    /// <summary>Returns the later state.</summary>
    public abstract object Forward(object earlier);

    /// <summary>Returns a state in the earlier type; null if that would lose anything.</summary>
    /// <param name="codec">The program's codec.</param>
    /// <param name="later">The state in the later type.</param>
    public abstract ReadOnlyMemory<byte>? Back(StateCodec codec, ReadOnlyMemory<byte> later);
}

/// <inheritdoc/>
internal sealed record Migration<TFrom, TTo>(Func<TFrom, TTo> Up, Func<TTo, TFrom>? Down) : Migration(typeof(TFrom), typeof(TTo))
    where TFrom : notnull
    where TTo : notnull
{
    public override bool HasWayBack => Down is not null;

    public override MethodInfo Method => Up.Method;

    public override string? Source { get; } = UserCode.OrDefault(() => Initializers.SourceIn(Up.Method));

    public override (object State, IEnumerable<string> Unknown) Read(StateCodec codec, ReadOnlyMemory<byte> earlier) =>
        (codec.ReadState<TFrom>(earlier, out var unknown), (unknown as UnknownMembers)?.Names ?? []);

    public override object Forward(object earlier) => (object?)Up((TFrom)earlier)
        ?? throw new ActorDefinitionException($"The migration from {From.Name} to {To.Name} returned null.");

    public override ReadOnlyMemory<byte>? Back(StateCodec codec, ReadOnlyMemory<byte> later)
    {
        try
        {
            var earlier = codec.WriteState(Down!(codec.ReadState<TTo>(later, out _)), unknown: null);
            var again = codec.WriteState((TTo)Forward(Read(codec, earlier).State), unknown: null);
            if (again.Span.SequenceEqual(later.Span)) return earlier;
        }
        catch (Exception e) when (e is not (OutOfMemoryException or ThreadInterruptedException))
        {
            // To throw is the plainest way to say that a state has no earlier form.
        }

        return null;
    }
}
