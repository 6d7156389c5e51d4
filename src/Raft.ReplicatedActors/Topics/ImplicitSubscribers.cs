using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Activations.Subscriptions;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Topics;

/// <summary>The actors that subscribe to a topic by having its name. Nothing is stored about them.</summary>
internal static class ImplicitSubscribers
{
    /// <summary>Tells each kind of topics which kinds subscribe to it.</summary>
    /// <exception cref="ActorDefinitionException">One could never get an event.</exception>
    public static void Connect(ActorCatalog catalog)
    {
        var all = (
            from kind in catalog.Kinds
            from wish in kind.Actor.GetCustomAttributes(inherit: true).OfType<IImplicitSubscription>()
            orderby kind.Name
            select (Topic: TopicOf(catalog, kind, wish), Kind: kind, Since: Math.Max(kind.Since, wish.Since)))
            .ToLookup(one => one.Topic, one => (one.Kind, one.Since));
        foreach (var topic in catalog.Kinds)
            topic.ImplicitSubscribers = [.. all[topic].OrderBy(one => one.Since).DistinctBy(one => one.Kind)];
    }

    /// <summary>Returns the messages that bring an event of a topic to them. This runs the program's codec.</summary>
    /// <exception cref="ActorRefusedException">One of them can't have the topic's name.</exception>
    public static IEnumerable<Call> MessagesOf(ActorJob job, object value)
    {
        foreach (var (kind, since) in job.Kind.ImplicitSubscribers)
        {
            if (since > Math.Max(job.Version, 1)) continue;
            if (Array.Find(EventWrapper.AllOf(value.GetType()), one => kind.Handles(one.Message)) is not { } wrapper) continue;
            var handler = kind.Handlers.First(one => one.Message == wrapper.Message);
            var call = Subscribers.CallOf(job, kind.Name, handler.Name, wrapper, value);
            call.Name = NameOf(job, kind);
            yield return call;
        }
    }

    /// <summary>Whether an actor is one of those of a job's topic.</summary>
    public static bool Has(ActorJob job, string kind, string name) =>
        name == job.Call.Name && job.Kind.ImplicitSubscribers.Any(one => one.Kind.Name == kind);

    /// <summary>Whether an event of a topic can be of the type that a subscriber names.</summary>
    public static bool MayGet(ActorKind topic, Type wanted) => topic.TopicEvents is { } published
        && (wanted.IsAssignableFrom(published) || published.IsAssignableFrom(wanted)
            || (wanted.IsInterface && !published.IsSealed) || (published.IsInterface && !wanted.IsSealed));

    private static ActorKind TopicOf(ActorCatalog catalog, ActorKind subscriber, IImplicitSubscription wish)
    {
        var (topic, name) = (catalog.KindOf(wish.Topic), subscriber.Actor.Name);
        if (topic.TopicEvents is not { } published)
            throw new ActorDefinitionException(
                $"{name} subscribes implicitly to {topic.Actor.Name}, which is no topic: use Context.SubscribeAsync.");
        return subscriber.Handlers.Any(one => EventWrapper.EventOf(one.Message) is { } wanted && MayGet(topic, wanted))
            ? topic
            : throw new ActorDefinitionException(
                $"{name} must implement IActorSubscriber<{published.Name}> to subscribe to {topic.Actor.Name}.");
    }

    /// <summary>An actor under another spelling of its key would get events that no caller could see.</summary>
    private static string NameOf(ActorJob job, ActorKind kind)
    {
        var name = job.Call.Name;
        try
        {
            if (ActorInterface.AllOf(kind.Actor).FirstOrDefault(one => one.KeyType is not null) is { } keyed)
                name = keyed.Refer(name).Name;
        }
        catch (ArgumentException e)
        {
            throw new ActorRefusedException(
                $"{kind.Name} subscribes implicitly to {job.Kind.Name}, so it must be able to have the topic's name. "
                + (e.InnerException ?? e).Message);
        }

        _ = kind.AffinityKeyOf(name);
        return name;
    }
}
