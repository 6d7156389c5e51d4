using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Remote;
using Raft.Actors.Configuration;

namespace Raft.Actors.Links;

/// <summary>The open connections that an ActorSystem opened, by remote address. Thread-safe.</summary>
internal sealed class OpenLinks : IExtension
{
    private readonly ConcurrentDictionary<(string Host, int Port), Link> _open = new();
    private readonly ConditionalWeakTable<RemoteActorRef, DirectRef> _direct = [];
    private long _last;

    /// <summary>
    /// Whether connections are recorded, because <see cref="LinkTransport"/> is among the transport's adapters.
    /// </summary>
    public bool AreKnown { get; private set; }

    /// <summary>The size of the largest frame that a <see cref="DirectRef"/> may write; 0 if it may write none.</summary>
    public long MaxFrameBytes { get; private set; }

    /// <summary>The connections of an ActorSystem.</summary>
    public static OpenLinks Of(ActorSystem system) => system.GetOrAdd(_ => new OpenLinks());

    /// <summary>The newest connection to an address; null if none is open.</summary>
    public Link? Find(string host, int port) => _open.GetValueOrDefault((host, port));

    /// <summary>Connections are recorded from now on.</summary>
    /// <param name="maxFrameBytes">The value of <see cref="MaxFrameBytes"/>.</param>
    public void Know(long maxFrameBytes = 0) => (AreKnown, MaxFrameBytes) = (true, maxFrameBytes);

    /// <summary>Returns the fastest reference to an actor: a <see cref="DirectRef"/> if it is in another process.</summary>
    public IActorRef Direct(IActorRef actor) =>
        MaxFrameBytes > 0 && actor is RemoteActorRef remote ? _direct.GetOrAdd(remote, NewRef, this) : actor;

    /// <summary>A number for a new connection.</summary>
    public long NextNumber() => Interlocked.Increment(ref _last);

    /// <summary>Records an open connection.</summary>
    public void Opened(Link link) => _open[KeyOf(link)] = link;

    /// <summary>Removes a closed connection.</summary>
    public void Closed(Link link)
    {
        _open.TryRemove(KeyValuePair.Create(KeyOf(link), link));
        link.Answers.Dispose();
    }

    private static DirectRef NewRef(RemoteActorRef actor, OpenLinks links) => new(actor, links);

    private static (string Host, int Port) KeyOf(Link link) => (link.RemoteAddress.Host ?? "", link.RemoteAddress.Port ?? 0);
}
