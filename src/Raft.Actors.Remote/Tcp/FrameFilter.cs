using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Akka.Actor;

namespace Raft.Actors.Remote.Tcp;

/// <summary>
/// Decides which frames of a connection reach Akka.Remote, which deserializes a message before it checks anything. The numbers of
/// the fields are those of Akka's <c>WireFormats.proto</c> and <c>ContainerFormats.proto</c>. Pure.
/// </summary>
/// <param name="accepted">The messages that the peer may send.</param>
/// <param name="origin">The proven address of the peer, which all senders must have; null without TLS.</param>
/// <param name="acceptsOthers">Whether the peer may also send what it likes to actors that are not Raft's.</param>
internal sealed partial class FrameFilter(AcceptedMessages accepted, Address? origin, bool acceptsOthers = false)
{
    private const int FramePayload = 1, FrameInstruction = 2;
    private const int InstructionCommand = 1, InstructionHandshake = 2, HandshakeOrigin = 1;
    private const int AddressSystem = 1, AddressHost = 2, AddressPort = 3, AddressProtocol = 4;
    private const int ContainerEnvelope = 2, RefPath = 1;
    private const int EnvelopeRecipient = 1, EnvelopeMessage = 2, EnvelopeSender = 4, EnvelopeSequence = 5;
    private const int MessageBytes = 1, MessageSerializer = 2, MessageManifest = 3, SelectionMessage = 1;
    private const int SelectionSteps = 2, StepKind = 1, StepText = 2;
    private const ulong Associate = 1, Quarantined = 5;
    private const ulong SelectionSerializer = 6, MiscSerializer = 16, SystemSerializer = 22, RaftSerializer = 1414550;

    /// <summary>Akka.Remote and the nodes keep the paths of many senders in memory.</summary>
    private const int MaxPathBytes = 2048;

    private readonly byte[] _senders = origin is null ? [] : Encoding.UTF8.GetBytes($"akka.{origin}/");

    /// <summary>Returns the address that the first frame of a connection claims for its sender.</summary>
    /// <param name="frame">The frame.</param>
    /// <param name="local">The address of this process's transport.</param>
    /// <exception cref="FormatException">The frame is no handshake of an ActorSystem with the same name.</exception>
    public static Address OriginOf(ReadOnlySpan<byte> frame, Address local)
    {
        var instruction = new ProtoFields(frame).Message(FrameInstruction);
        var address = instruction.Message(InstructionHandshake).Message(HandshakeOrigin);
        var (host, port) = (Encoding.UTF8.GetString(address.Bytes(AddressHost)), address.Number(AddressPort));
        return instruction.Number(InstructionCommand) == Associate
            && Ascii.Equals(address.Bytes(AddressProtocol), local.Protocol)
            && Ascii.Equals(address.Bytes(AddressSystem), local.System)
            && HostPattern().IsMatch(host) && port is > 0 and <= IPEndPoint.MaxPort
                ? new Address(local.Protocol, local.System, host, (int)port)
                : throw new FormatException($"The first message is not a handshake from an ActorSystem named {local.System}.");
    }

    /// <summary>Returns what a frame is that must be dropped; null if Akka.Remote may read it.</summary>
    /// <exception cref="FormatException">The frame is not one of Akka.Remote.</exception>
    public string? Objection(ReadOnlySpan<byte> frame)
    {
        if (!accepted.MayQuarantine && new ProtoFields(frame).Message(FrameInstruction).Number(InstructionCommand) >= Quarantined)
            return "a notice of quarantine";
        var envelope = new ProtoFields(frame).Message(FramePayload).Message(ContainerEnvelope);
        if (envelope.IsEmpty) return null;
        return ObjectionOfRaft(envelope) is { } what && !(acceptsOthers && IsOfApplication(envelope)) ? what : null;
    }

    /// <summary>
    /// Such a message may have any sender, because Akka.Cluster's tools forward messages. A system message that is dropped holds
    /// up all later ones, so those pass that an application causes without harm to Raft's actors.
    /// </summary>
    private static bool IsOfApplication(ProtoFields envelope)
    {
        var recipient = new Recipient(Encoding.UTF8.GetString(envelope.Message(EnvelopeRecipient).Bytes(RefPath)));
        var message = envelope.Message(EnvelopeMessage);
        if (IsSelection(message))
        {
            var selection = message.Message(MessageBytes);
            foreach (var step in selection.Repeated(SelectionSteps))
            {
                var fields = new ProtoFields(step);
                recipient.Select(fields.Number(StepKind), Encoding.UTF8.GetString(fields.Bytes(StepText)));
            }

            message = selection.Message(SelectionMessage);
        }

        return (message.Number(MessageSerializer), Encoding.UTF8.GetString(message.Bytes(MessageManifest))) switch
        {
            (RaftSerializer or SelectionSerializer, _) => false,
            (MiscSerializer, "ID") => true,
            (SystemSerializer, "Akka.Dispatch.SysMsg.Watch, Akka" or "Akka.Dispatch.SysMsg.Unwatch, Akka") => true,

            // From an actor that the application has deployed to the peer.
            (SystemSerializer, "Akka.Dispatch.SysMsg.DeathWatchNotification, Akka" or "Akka.Dispatch.SysMsg.Failed, Akka"
                or "Akka.Dispatch.SysMsg.Supervise, Akka") when recipient.IsGuardian => true,
            _ => !recipient.IsProtected,
        };
    }

    private static bool IsSelection(ProtoFields message) =>
        message.Number(MessageSerializer) == SelectionSerializer && message.Bytes(MessageManifest).IsEmpty;

    private string? ObjectionOfRaft(ProtoFields envelope)
    {
        // Only system messages have a sequence number. For all others each of its bits is set.
        var sequence = envelope.Fixed64(EnvelopeSequence);
        if (sequence.IsEmpty || sequence.ContainsAnyExcept(byte.MaxValue)) return "a system message";
        var sender = envelope.Message(EnvelopeSender).Bytes(RefPath);
        if (sender.Length + envelope.Message(EnvelopeRecipient).Bytes(RefPath).Length > MaxPathBytes) return "a very long path";
        if (!sender.IsEmpty && !sender.StartsWith(_senders)) return "a message on behalf of another process";
        var message = envelope.Message(EnvelopeMessage);
        if (IsSelection(message)) message = message.Message(MessageBytes).Message(SelectionMessage);
        return accepted.Contains(message.Number(MessageSerializer), message.Bytes(MessageManifest))
            ? null
            : "a kind of message that it may not send";
    }

    /// <summary>Other characters could make the path of a sender begin with the address of another process.</summary>
    [GeneratedRegex(@"\A(?:[A-Za-z0-9._-]{1,253}|\[[0-9A-Fa-f:.]{2,45}\])\z")]
    private static partial Regex HostPattern();
}
