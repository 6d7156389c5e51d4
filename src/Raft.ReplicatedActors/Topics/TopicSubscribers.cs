using System.Text;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Activations.Subscriptions;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Topics;

/// <summary>Begins and ends the explicit subscriptions of a topic, within one of its commands.</summary>
/// <param name="job">The command.</param>
/// <param name="state">The topic's state.</param>
internal readonly struct TopicSubscribers(ActorJob job, TopicState state)
{
    /// <summary>Changes the subscription of the command's sender, and returns the change that was made.</summary>
    /// <exception cref="ActorFailedException">This build, or a member of the group, can't keep it.</exception>
    public ChangeSubscription Change(ChangeSubscription change)
    {
        var (kind, name) = job.Sender!;
        var own = state.Audiences.FindAll(one => one.Kind == kind);
        if (change is { IsOn: false, Event: "" })
        {
            foreach (var one in own) OnDeleted(Audience.KeyOf(one.Number, name), change.Id);
            return change;
        }

        // The class of the events may have moved since the audience began.
        var (known, full) = (job.Catalog.Find(kind), Subscribers.MessageNameOf(change));
        var handler = known?.Find(full, full);
        var audience = own.Find(one => one.FullType == full)
            ?? own.Find(one => handler is not null && known!.Find(one.Type, one.FullType) == handler);
        if (change.IsOn) return Begin(audience ?? NewAudience(kind, full, handler, change), name, change);
        var key = audience is null ? null : Audience.KeyOf(audience.Number, name);
        if (key is not null && state.Subscribers.ContainsKey(key)) End(key);
        else if (ImplicitSubscribers.Has(job, kind, name))
            throw new ActorDefinitionException(
                $"{kind} '{name}' subscribes to {job.Kind.Name} by its name, so it can't unsubscribe: ignore the events, or "
                + "subscribe explicitly instead.");
        return change;
    }

    /// <summary>Forgets the times of a subscription that have ended before a mailing, and one that has no others.</summary>
    public void Prune(string key, long mailing)
    {
        if (!state.Subscribers.TryGetValue(key, out var row)) return;
        var over = row.Turns.Count(turn => turn < mailing) / 2 * 2;
        if (over == row.Turns.Length) Remove(key);
        else state.Subscribers[key] = row with { Turns = row.Turns[over..] };
    }

    private Audience NewAudience(string kind, string full, MessageHandler? handler, ChangeSubscription change)
    {
        if (!job.Sequencer.KeepsRecords) throw Outcomes.Unreadable(ActorContext.NotYet("A topic").Message).ToException();
        if (handler is null) throw Subscribers.NoHandler(ActorKey.Of(kind, job.Sender!.Name), change);
        if (EventWrapper.EventOf(handler.Message) is { } wanted && !ImplicitSubscribers.MayGet(job.Kind, wanted))
            throw new ActorDefinitionException(
                $"{kind} can't subscribe to {wanted.Name} at {job.Kind.Name}, whose events are {job.Kind.TopicEvents!.Name}.");
        state.Audiences.Add(new Audience { Number = ++state.LastNumber, Kind = kind, Type = handler.Name, FullType = full });
        return state.Audiences[^1];
    }

    private ChangeSubscription Begin(Audience audience, string name, ChangeSubscription change)
    {
        var key = Audience.KeyOf(audience.Number, name);
        if (!state.Subscribers.TryGetValue(key, out var row)) audience.Count++;
        audience.NameBytes = Math.Max(audience.NameBytes, Encoding.UTF8.GetByteCount(name));
        if (row?.IsOn() == true && row.Id == change.Noted) return change with { Id = row.Id };
        long[] turns = row?.IsOn() == true ? row.Turns : [.. row?.Turns ?? [], state.LastNumber];
        state.Subscribers[key] = new Subscriber(change.Id, HasEvents: false, turns);
        return change;
    }

    /// <summary>The events that were published before still arrive, but no longer create their subscriber.</summary>
    private void End(string key)
    {
        if (!state.Subscribers.TryGetValue(key, out var row) || !row.IsOn()) return;
        if (state.Backlog.Count == 0)
        {
            Remove(key);
            return;
        }

        state.Subscribers[key] = row with { HasEvents = true, Turns = [.. row.Turns, state.LastNumber] };
        new TopicSender(job, state).Enqueue(new Mailing(++state.LastNumber) { Ended = key });
    }

    /// <summary>A new actor of that name may have another subscription by now.</summary>
    private void OnDeleted(string key, long id)
    {
        if (state.Subscribers.TryGetValue(key, out var row) && row.Id == id) Remove(key);
    }

    private void Remove(string key)
    {
        state.Subscribers.Remove(key);
        var audience = state.Audiences.Find(one => key.StartsWith(Audience.KeyOf(one.Number, ""), StringComparison.Ordinal))!;
        if (--audience.Count == 0) state.Audiences.Remove(audience);
    }
}
