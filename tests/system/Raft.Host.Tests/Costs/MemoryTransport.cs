using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace Raft.Host.Tests.Costs;

/// <summary>A transport of Akka.Remote that hands each frame to its receiver at once, and counts it.</summary>
internal sealed class MemoryTransport : Transport
{
    private static readonly ConcurrentDictionary<Address, Task<IAssociationEventListener>> Listeners = new();
    private static long _frames;

    private readonly Address _address;

    public MemoryTransport(ActorSystem system, Config config)
    {
        (System, Config, SchemeIdentifier) = (system, config, "tcp");
        MaximumPayloadBytes = config.GetByteSize("maximum-frame-size")!.Value;
        _address = new Address(SchemeIdentifier, system.Name, config.GetString("hostname"), config.GetInt("port"));
    }

    /// <summary>The number of frames that all systems have sent.</summary>
    public static long Frames => Interlocked.Read(ref _frames);

    public override bool IsResponsibleFor(Address remote) => true;

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var listener = new TaskCompletionSource<IAssociationEventListener>();
        Listeners[_address] = listener.Task;
        return Task.FromResult((_address, listener));
    }

    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        var listener = await (Listeners.GetValueOrDefault(remoteAddress) ?? throw new IOException($"{remoteAddress} is down."));
        var (near, far) = (new Connection(_address, remoteAddress), new Connection(remoteAddress, _address));
        (near.Other, far.Other) = (far, near);
        listener.Notify(new InboundAssociation(far));
        return near;
    }

    public override Task<bool> Shutdown() => Task.FromResult(Listeners.TryRemove(_address, out _));

    private sealed class Connection : AssociationHandle
    {
        private readonly Queue<IHandleEvent> _early = new();
        private IHandleEventListener? _reader;

        public Connection(Address local, Address remote)
            : base(local, remote) => _ = ReadAsync();

        public Connection Other { get; set; } = null!;

        public override bool Write(ByteString payload)
        {
            Interlocked.Increment(ref _frames);
            Other.Receive(new InboundPayload(payload));
            return true;
        }

#pragma warning disable CS0618, CS0672 // The overload with a reason calls this one.
        public override void Disassociate() => Other.Receive(new Disassociated(DisassociateInfo.Unknown));
#pragma warning restore CS0618, CS0672

        private async Task ReadAsync()
        {
            var reader = await ReadHandlerSource.Task.ConfigureAwait(false);
            lock (_early)
            {
                _reader = reader;
                while (_early.TryDequeue(out var next)) reader.Notify(next);
            }
        }

        private void Receive(IHandleEvent received)
        {
            lock (_early)
            {
                if (_reader is null) _early.Enqueue(received);
                else _reader.Notify(received);
            }
        }
    }
}
