using System.Security.Authentication;
using System.Security.Cryptography;
using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;
using Raft.Actors.Dispatching;
using Raft.Actors.Remote.Security;

namespace Raft.Actors.Remote.Tcp;

/// <summary>
/// A connection to another process. The thread that writes a message sends it, and the thread that receives one also runs the
/// actors that handle it (<see cref="RunBatch"/>).
/// </summary>
internal sealed class TcpConnection : AssociationHandle
{
    private const int ReceiveBytes = 64 * 1024;

    private readonly Wire _wire;
    private readonly FrameReader _frames;
    private readonly FrameFilter _filter;
    private readonly FrameWriter _writer;
    private readonly Dialer _dialer;
    private readonly Refusals _refusals;
    private readonly Action<TcpConnection> _onClosed;
    private readonly byte[] _received = new byte[ReceiveBytes];
    private bool _hasDropped;

    /// <param name="wire">The connection; this object closes it.</param>
    /// <param name="local">The address of this process.</param>
    /// <param name="remote">The address of the other process. With TLS it is proven.</param>
    /// <param name="first">A frame that was read already; null for none.</param>
    /// <param name="transport">The transport.</param>
    /// <param name="onClosed">Called when the connection is closed.</param>
    public TcpConnection(
        Wire wire, Address local, Address remote, byte[]? first, Transport transport, Action<TcpConnection> onClosed)
        : base(local, remote)
    {
        _wire = wire;
        _frames = new FrameReader((int)transport.MaximumPayloadBytes);
        _dialer = Dialer.Of(transport.System);
        var kind = wire.Name?.Kind ?? PeerKind.Node;
        _filter = new FrameFilter(
            new AcceptedMessages(transport.Config, kind),
            wire.Name is null ? null : remote,
            _dialer.Setup.AcceptsOtherMessages && kind is PeerKind.Node or PeerKind.Gateway);
        _writer = new FrameWriter(wire.Stream, Close);
        _refusals = Refusals.Of(transport.System);
        _onClosed = onClosed;
        ReadHandlerSource.Task.ContinueWith(
            registered => BeginReading(registered.Result, first, kind),
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnRanToCompletion,
            TaskScheduler.Default);
    }

    private string Peer => _wire.Name is { } name ? $"{name} at {_wire.Remote.Address}" : $"{_wire.Remote.Address}";

    /// <summary>A peer must not go on with an address that another process has by now.</summary>
    private bool HasItsAddress => _wire.Name is null || _dialer.NameAt(RemoteAddress) == _wire.Name;

    /// <inheritdoc/>
    public override bool Write(ByteString payload) => _writer.Write(payload.Span);

#pragma warning disable CS0618, CS0672 // The overload with a reason calls this one.
    /// <inheritdoc/>
    public override void Disassociate() => Close();
#pragma warning restore CS0618, CS0672

    /// <summary>Closes the connection.</summary>
    public void Close()
    {
        _wire.Dispose();
        _onClosed(this);
    }

    /// <summary>Closes the connection if the peer's certificate has expired, or if its CA is no longer trusted.</summary>
    public void Recheck(Credentials credentials)
    {
        try
        {
            _wire.Verify(credentials.Authorities);
        }
        catch (Exception e) when (e is AuthenticationException or CryptographicException)
        {
            _refusals.OnConnection($"{Peer} was disconnected and must show a new certificate. {e.Message}");
            Close();
        }
    }

    /// <summary>
    /// An asynchronous read ends in the thread pool, which the application may keep busy. So a connection to a node has a thread
    /// that blocks. Clients can be many, and no election waits for them.
    /// </summary>
    private void BeginReading(IHandleEventListener listener, byte[]? first, PeerKind kind)
    {
        if (kind == PeerKind.Node)
        {
            SpareThreads.Start("raft-connection", () => _ = ReadAsync(listener, first, blocks: true));
            return;
        }

        _wire.ReadInPool();
        _ = ReadAsync(listener, first, blocks: false);
    }

    private ValueTask<int> ReceiveAsync(bool blocks) =>
        blocks ? new(_wire.Stream.Read(_received)) : _wire.Stream.ReadAsync(_received);

    private async Task ReadAsync(IHandleEventListener listener, byte[]? first, bool blocks)
    {
        var onFrame = (byte[] frame) => OnFrame(listener, frame);
        var onReceived = (int count) => _frames.Read(_received.AsSpan(0, count), onFrame);
        var reason = DisassociateInfo.Unknown;
        try
        {
            if (first is not null) onFrame(first);
            while (await ReceiveAsync(blocks).ConfigureAwait(false) is > 0 and var count && HasItsAddress)
                RunBatch.Run(onReceived, count);
        }
        catch (Exception e) when (Wire.IsBroken(e))
        {
            reason = DisassociateInfo.Shutdown;
        }
        catch (InvalidDataException)
        {
            _refusals.OnConnection($"{Peer} sent data that is not an Akka message and was disconnected.");
        }
        catch (FormatException e)
        {
            _refusals.OnConnection($"{Peer} sent data that is not an Akka message and was disconnected. {e.Message}");
        }
        finally
        {
            Close();
            listener.Notify(new Disassociated(reason));
        }
    }

    private void OnFrame(IHandleEventListener listener, byte[] frame)
    {
        if (_filter.Objection(frame) is not { } what)
        {
            listener.Notify(new InboundPayload(UnsafeByteOperations.UnsafeWrap(frame)));
            return;
        }

        _refusals.OnMessage(_hasDropped ? null : $"{Peer} sent {what}. This process drops and counts such messages.");
        _hasDropped = true;
    }
}
