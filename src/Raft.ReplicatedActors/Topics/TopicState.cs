using System.ComponentModel;
using System.Text.Json.Serialization;
using Raft.ReplicatedActors.Collections;

namespace Raft.ReplicatedActors.Topics;

/// <summary>What the library stores of a topic. It is public only because <see cref="Topic{TEvent}"/> is.</summary>
/// <remarks>Journals contain it: members are added, never renamed.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TopicState
{
    /// <summary>The explicit subscribers, by <see cref="Audience.KeyOf"/>.</summary>
    [JsonInclude]
    internal StoredDictionary<string, Subscriber> Subscribers { get; set; } = new();

    [JsonInclude]
    internal List<Audience> Audiences { get; set; } = [];

    /// <summary>What is yet to be sent, in order. While it has anything, a <see cref="PassOn"/> is on its way.</summary>
    [JsonInclude]
    internal StoredQueue<Mailing> Backlog { get; set; } = new();

    [JsonInclude]
    internal long BacklogBytes { get; set; }

    /// <summary>The key of the first subscriber that has not had the first mailing; null if none has had it.</summary>
    [JsonInclude]
    internal string? Next { get; set; }

    /// <summary>The number of the newest mailing or audience.</summary>
    [JsonInclude]
    internal long LastNumber { get; set; }
}

/// <summary>The actors of one kind that subscribe to one type of events. They all get the same bytes.</summary>
internal sealed class Audience
{
    public long Number { get; set; }

    public string Kind { get; set; } = "";

    /// <summary>The name of their handler.</summary>
    public string Type { get; set; } = "";

    /// <summary>The full name of its message.</summary>
    public string FullType { get; set; } = "";

    public int Count { get; set; }

    /// <summary>The size in UTF-8 of the longest name that one of them has had.</summary>
    public int NameBytes { get; set; }

    public static string KeyOf(long audience, string name) => FormattableString.Invariant($"{audience}/{name}");
}

/// <summary>An explicit subscription.</summary>
/// <param name="Id">Tells it from earlier ones between actors with the same names.</param>
/// <param name="HasEvents">Whether an event has been sent, so that no further one creates the subscriber.</param>
/// <param name="Turns">
/// The numbers of the mailings after which it has begun and ended, in turn. One that has ended stays until the backlog has no
/// earlier mailing.
/// </param>
internal sealed record Subscriber(long Id, bool HasEvents, long[] Turns)
{
    public bool IsOn() => Turns.Length % 2 == 1;

    public bool Wants(long mailing) => Turns.Count(turn => turn < mailing) % 2 == 1;
}

/// <summary>An event on its way to one actor or to an audience; or the mark behind the last events of a subscription.</summary>
/// <param name="Number">Orders it among the mailings and the changes of subscriptions.</param>
internal sealed record Mailing(long Number)
{
    /// <summary>The <see cref="Protocol.ActorEffect"/> with the message; null for a mark.</summary>
    public byte[]? Effect { get; init; }

    /// <summary>The number of the audience; 0 if the message names its receiver.</summary>
    public long Audience { get; init; }

    /// <summary>The name of an actor of the audience that has got the event as an implicit subscriber.</summary>
    public string? Except { get; init; }

    /// <summary>For a mark: the key of the subscription.</summary>
    public string? Ended { get; init; }

    /// <summary>About what it takes as a row, where its message is Base64.</summary>
    public long Bytes() => 128 + (Effect?.Length * 4 / 3 ?? Ended!.Length);
}

/// <summary>A topic's message to itself, to send the next batch of its backlog.</summary>
[StoredName("$PassOn"), FreesSpace]
internal sealed record PassOn : ICommand, IUnfiltered;
