using System.IO.Hashing;
using System.Text;
using Raft.ReplicatedActors.Broadcasts;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations;

/// <summary>
/// Sends what the handlers of one term broadcast, as soon as the state that they have seen and left is committed. Nothing of it
/// outlasts the term, so a handler that runs again on the next leader sends no second copy. Used on the turn.
/// </summary>
/// <param name="sequencer">The leader's term.</param>
/// <param name="send">Sends a message.</param>
internal sealed class HeldBroadcasts(CommandSequencer sequencer, Action<BroadcastMessage> send)
{
    private readonly Dictionary<Activation, WaitingTicks> _ticks = [];

    private ulong Sender => field != 0 ? field : field = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(sequencer.Source));

    /// <summary>Adds a message to those of a handler. On the handler's thread.</summary>
    /// <exception cref="ActorDefinitionException">They are too many.</exception>
    public static void Add(ActorJob job, BroadcastMessage message)
    {
        (job.Broadcasts ??= []).Add(message);
        if ((job.BroadcastBytes += BroadcastLimits.WeightOf(message)) > BroadcastLimits.MaxBufferBytes)
            throw new ActorDefinitionException(
                $"{job.Call.Kind}.{job.Signature} would broadcast more than {BroadcastLimits.MaxBufferBytes >> 20} MiB; its "
                + "state is unchanged. Spread the messages over several commands.");
    }

    /// <summary>The decision of a job has taken effect.</summary>
    public void OnApplied(ActorJob job)
    {
        if (!job.Outcome.HasResult || job.IsIgnored) return;
        if (job.Transaction is { } transaction) Send(transaction.Broadcasts);
        Send(job.Broadcasts);
    }

    /// <summary>A tick has left nothing for the log, but may have seen what is not committed yet.</summary>
    public void OnIdleTick(ActorJob tick)
    {
        if (tick is not { Broadcasts: { } messages, Outcome.HasResult: true, Activation: var activation }) return;
        if (activation.Unsettled == 0)
        {
            Send(messages);
            return;
        }

        // Ticks go on while a leader can't commit.
        if (!_ticks.TryGetValue(activation, out var waiting)) _ticks[activation] = waiting = new WaitingTicks();
        if (waiting.Bytes >= BroadcastLimits.MaxBufferBytes) return;
        waiting.Ticks.Enqueue((waiting.Settled + activation.Unsettled, messages, tick.BroadcastBytes));
        waiting.Bytes += tick.BroadcastBytes;
    }

    /// <summary>The oldest decision of an actor has taken effect, or never will.</summary>
    public void OnSettled(Activation activation, bool isApplied)
    {
        if (_ticks.Count == 0 || !_ticks.TryGetValue(activation, out var waiting)) return;
        if (!isApplied) waiting.Ticks.Clear();
        for (waiting.Settled++; waiting.Ticks.TryPeek(out var tick) && tick.After <= waiting.Settled; waiting.Ticks.Dequeue())
        {
            Send(tick.Messages);
            waiting.Bytes -= tick.Bytes;
        }

        if (waiting.Ticks.Count == 0) _ticks.Remove(activation);
    }

    private void Send(List<BroadcastMessage>? messages)
    {
        for (var i = 0; i < messages?.Count; i++)
        {
            (messages[i].Sender, messages[i].Epoch) = (Sender, sequencer.Term.Value);
            send(messages[i]);
        }
    }

    /// <summary>The messages of an actor's ticks, each with the number of decisions that must have settled.</summary>
    private sealed class WaitingTicks
    {
        public Queue<(long After, List<BroadcastMessage> Messages, long Bytes)> Ticks { get; } = new();

        public long Settled { get; set; }

        public long Bytes { get; set; }
    }
}
