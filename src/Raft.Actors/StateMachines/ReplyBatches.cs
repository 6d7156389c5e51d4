using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.StateMachines;

/// <summary>
/// Collects replies and sends each client as few messages as the limit allows, because Akka.Remote drops larger ones.
/// </summary>
/// <param name="sender">The sender of the replies.</param>
/// <param name="maxBytes">Maximum encoded size of one message in bytes.</param>
internal sealed class ReplyBatches(IActorRef sender, int maxBytes)
{
    private const int ReplyOverhead = 64;

    /// <summary>A thread delivers its messages only after its turn, so results of this size end the turn.</summary>
    private const int MaxTurnBytes = 4 << 20;

    private readonly Dictionary<IActorRef, Batch> _batches = [];
    private long _largeBytes;

    /// <summary>Whether the state machine has found room for the work on these replies, so that they may take more.</summary>
    public bool AreAwaited { get; init; }

    /// <summary>
    /// Returns whether the owner would pause for a client once this is full. If not, a result without room is dropped. Null if
    /// the results are counted elsewhere.
    /// </summary>
    public Func<IActorRef, bool>? WaitsFor { get; init; }

    /// <summary>The result that has found no room; null if all have.</summary>
    public Overdraft? Overdrawn { get; private set; }

    public bool IsFull => Overdrawn is not null || _largeBytes >= MaxTurnBytes;

    /// <param name="client">Who gets the reply.</param>
    /// <param name="reply">The reply.</param>
    /// <param name="memory">The memory of the request, if its caller is in this process.</param>
    public void Add(IActorRef client, ClientReply reply, AnswerMemory? memory = null)
    {
        if (EncodedBytes(reply) is var size && size > maxBytes)
            reply = TooLarge(reply, size);
        else if (size >= ReplyOverhead + AnswerMemory.MinBytes
            && (reply is QueryAnswered || (reply is CommandApplied && WaitsFor is not null)))
            reply = Counted(client, reply, memory ?? (client as IRemoteClient)?.Answers);

        var bytes = EncodedBytes(reply);
        if (!_batches.TryGetValue(client, out var batch)) _batches[client] = batch = new Batch();
        if (batch.Bytes + bytes > maxBytes) Send(client, batch);
        batch.Replies.Add(reply);
        batch.Bytes += bytes;
    }

    public void Send()
    {
        foreach (var (client, batch) in _batches) Send(client, batch);
    }

    private void Send(IActorRef client, Batch batch)
    {
        client.Tell(new ClientReplies(batch.Replies), sender);
        batch.Replies = [];
        batch.Bytes = 0;
    }

    /// <summary>Returns a large reply, or a small one in its place if it must be dropped.</summary>
    private ClientReply Counted(IActorRef client, ClientReply reply, AnswerMemory? memory)
    {
        var bytes = reply.PayloadBytes();
        _largeBytes += bytes;
        var isRead = memory?.IsRead != false;
        if (memory is null || (isRead && memory.TryAdd(bytes, AreAwaited))) return reply;
        if (reply is not CommandApplied applied) return new Overloaded(reply.RequestId);

        // A client that still waits repeats the command, and gets the result that its session has kept.
        if (!isRead || !WaitsFor!(client))
            return new OutcomeUnknown(
                reply.RequestId, $"The command was applied at index {applied.Index}, but there is no memory to send its result.")
            { IsFinal = !isRead };

        memory.Add(bytes);
        Overdrawn = new(client, memory.WhenTaken());
        return reply;
    }

    private ClientReply TooLarge(ClientReply reply, int bytes) => reply switch
    {
        CommandApplied applied => new OutcomeUnknown(
            reply.RequestId,
            $"The command was applied at index {applied.Index}, but its result of {bytes} bytes exceeds the limit of {maxBytes}.")
        { IsFinal = true },
        _ => new RequestRefused(reply.RequestId, $"The answer has {bytes} bytes; at most {maxBytes} can be sent."),
    };

    private static int EncodedBytes(ClientReply reply) => ReplyOverhead + reply.PayloadBytes();

    private sealed class Batch
    {
        public List<ClientReply> Replies { get; set; } = [];

        public int Bytes { get; set; }
    }
}

/// <summary>A result that was sent although the process had no room for it.</summary>
/// <param name="Client">Who gets it.</param>
/// <param name="Taken">Ends when it has left.</param>
internal sealed record Overdraft(IActorRef Client, Task Taken);
