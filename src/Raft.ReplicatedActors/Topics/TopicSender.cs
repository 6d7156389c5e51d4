using Google.Protobuf;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Activations.Subscriptions;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Topics;

/// <summary>
/// Turns the events of a topic into messages to its subscribers, within one of its commands (docs/design/actors.md#topics). An
/// event is written once for each audience, so that sending it later needs no class of the program.
/// </summary>
/// <param name="job">The command.</param>
/// <param name="state">The topic's state.</param>
internal sealed class TopicSender(ActorJob job, TopicState state)
{
    public const int MaxBacklogBytes = 64 << 20;

    /// <summary>So few subscribers get an event with its own commit, which saves them another.</summary>
    public const int MaxDirect = 8;

    private int _rows = job.Host.TopicBatch;
    private int _bytes = 256 << 10;

    private bool IsFull => _rows <= 0 || _bytes <= 0;

    /// <summary>Sends an event, or adds it to the backlog. This runs the program's codec.</summary>
    /// <exception cref="ActorRefusedException">There is no room for it now.</exception>
    public void Publish(object value)
    {
        var mailings = MailingsOf(value);
        if (mailings.Count == 0) return;
        if (state.BacklogBytes > MaxBacklogBytes)
            throw Outcomes.CallRefused(
                $"{job.Key} has {MaxBacklogBytes >> 20} MiB of events that it has not passed on yet: publish later, and more "
                + "slowly.").ToException();
        if (state.Backlog.Count == 0 && state.Subscribers.Count <= Math.Min(MaxDirect, _rows))
        {
            (_rows, _bytes) = (int.MaxValue, int.MaxValue);
            foreach (var mailing in mailings) TrySend(mailing);
            return;
        }

        if (state.Backlog.Count == 0) GoOn();
        state.LastNumber++;
        mailings.ForEach(Enqueue);
    }

    /// <summary>Sends the next part of the backlog.</summary>
    public void SendBatch()
    {
        while (state.Backlog.TryPeek(out var first) && TrySend(first)) state.BacklogBytes -= state.Backlog.Dequeue().Bytes();
        if (state.Backlog.Count > 0) GoOn();
    }

    public void Enqueue(Mailing mailing)
    {
        state.Backlog.Enqueue(mailing);
        state.BacklogBytes += mailing.Bytes();
    }

    private List<Mailing> MailingsOf(object value)
    {
        var implied = ImplicitSubscribers.MessagesOf(job, value).ToList();
        var mailings = implied.ConvertAll(call => MailingOf(call, call.Name));
        foreach (var audience in state.Audiences)
        {
            if (Subscribers.WrapperOf(job, audience.Kind, audience.Type, audience.FullType, value.GetType()) is not { } wrapper)
                continue;
            var call = Subscribers.CallOf(job, audience.Kind, audience.Type, wrapper, value);
            mailings.Add(MailingOf(call, longestName: new string('x', audience.NameBytes)) with
            {
                Audience = audience.Number,
                Except = implied.Find(one => one.Kind == audience.Kind)?.Name,
            });
        }

        return mailings;
    }

    /// <summary>A message that can't be delivered must fail here, and not hold up the backlog.</summary>
    private Mailing MailingOf(Call call, string longestName)
    {
        job.Sequencer.Outbox.RequireFit(job.Key, new Call(call.InRequest()) { Name = longestName });
        job.Context.Add(new PassEvent(Effect: null, call.ShapeId));
        var effect = new ActorEffect { Call = call, Trace = job.Span is { } span ? Spans.ParentOf(span).Value : "" };
        return new Mailing(state.LastNumber + 1) { Effect = effect.ToByteArray() };
    }

    /// <returns>False if the batch is full before all have had it.</returns>
    private bool TrySend(Mailing mailing)
    {
        if (IsFull) return false;
        if (mailing.Audience != 0 && !TrySendToAudience(mailing)) return false;
        if (mailing.Ended is { } ended) new TopicSubscribers(job, state).Prune(ended, mailing.Number);
        else if (mailing.Audience == 0) Send(ActorEffect.Parser.ParseFrom(mailing.Effect));
        _rows--;
        return true;
    }

    /// <summary>Only the first event may create its subscriber, as <see cref="Subscribers.MarkUnlessFirst"/> explains.</summary>
    private bool TrySendToAudience(Mailing mailing)
    {
        var (prefix, effect) = (Audience.KeyOf(mailing.Audience, ""), ActorEffect.Parser.ParseFrom(mailing.Effect));
        foreach (var (key, row) in state.Subscribers.From(state.Next ?? prefix))
        {
            if (!key.StartsWith(prefix, StringComparison.Ordinal)) break;
            if (IsFull)
            {
                state.Next = key;
                return false;
            }

            _rows--;
            var name = key[prefix.Length..];
            if (!row.Wants(mailing.Number) || name == mailing.Except) continue;
            if (!row.HasEvents) state.Subscribers[key] = row with { HasEvents = true };
            var message = effect.Clone();
            (message.Call.Name, message.Call.IfExists) = (name, row.HasEvents);
            Send(message);
        }

        state.Next = null;
        return true;
    }

    private void Send(ActorEffect message)
    {
        _bytes -= message.Call.Message.Length + message.Call.Request.Length;
        job.Context.Add(new PassEvent(message));
    }

    /// <summary>
    /// The message waits in the outbox behind the batch, so the messages of other actors take turns with those of the topic. If
    /// an operator discards it, it comes back.
    /// </summary>
    private void GoOn()
    {
        var call = job.Catalog.Shapes.AddId(job.Kind.CallOf(job.Catalog.Codec, job.Call.Name, new PassOn(), isQualified: true));
        call.Version = job.Version;
        job.Context.Add(new PassEvent(new ActorEffect { Call = new Call(call) { IfRefused = call } }, call.ShapeId));
    }
}
