using System.Buffers;
using Raft.Actors.StateMachines;

namespace Raft.ReplicatedActors.Runtime;

/// <summary>Delivers the emitted effects of one type.</summary>
/// <param name="Effect">The type.</param>
/// <param name="Deliver">Delivers an effect from its bytes.</param>
internal sealed record EffectReceiver(
    Type Effect, Func<IServiceProvider, IRaftCodec, ReadOnlyMemory<byte>, Guid, CancellationToken, Task> Deliver)
{
    public static EffectReceiver Of<TEffect>(Func<IServiceProvider, Func<TEffect, Guid, CancellationToken, Task>> deliver) =>
        new(typeof(TEffect), (services, codec, payload, id, cancellationToken) =>
            deliver(services)(codec.Read<TEffect>(new ReadOnlySequence<byte>(payload)), id, cancellationToken));
}
