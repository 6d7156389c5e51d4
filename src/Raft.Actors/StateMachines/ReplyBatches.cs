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
    private readonly Dictionary<IActorRef, Batch> _batches = [];

    /// <summary>Whether the state machine has found room for the work on these replies, so that they may take more.</summary>
    public bool AreAwaited { get; init; }

    /// <param name="client">Who gets the reply.</param>
    /// <param name="reply">The reply.</param>
    /// <param name="memory">The <see cref="Query.Memory"/> of the query that it answers.</param>
    public void Add(IActorRef client, ClientReply reply, AnswerMemory? memory = null)
    {
        if (EncodedBytes(reply) is var size && size > maxBytes)
            reply = TooLarge(reply, size);
        else if (reply is QueryAnswered { Result.Length: >= AnswerMemory.MinBytes and var length }
            && (memory ?? (client as IRemoteClient)?.Answers)?.TryAdd(length, AreAwaited) == false)
            reply = new Overloaded(reply.RequestId);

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
