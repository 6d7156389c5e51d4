using System.Text;
using Raft.Actors.Clients;

namespace Raft.ReplicatedActors;

/// <summary>
/// Messages for whoever watches a name right now, in all processes. Nothing is stored, so a watcher gets a message at most once.
/// Thread-safe.
/// </summary>
/// <typeparam name="TMessage">The type of the messages. Broadcasts of other types are separate, whatever their names.</typeparam>
public interface IBroadcast<TMessage>
    where TMessage : notnull
{
    /// <summary>Sends a message, and returns when a node has it. It waits for no watcher.</summary>
    /// <param name="message">The message, of at most 128 KiB. It arrives after those whose sending has returned.</param>
    /// <param name="cancellationToken">Stops waiting, not the message.</param>
    /// <exception cref="ActorRefusedException">A filter has refused.</exception>
    /// <exception cref="ActorDefinitionException">It is too large, or would not be read as it was written.</exception>
    /// <exception cref="RaftClientException">This process is a client, and no node has answered.</exception>
    Task SendAsync(TMessage message, CancellationToken cancellationToken = default);

    /// <summary>Returns a watch, which starts with its enumeration, and goes on after restarts of nodes.</summary>
    /// <param name="cancellationToken">Ends the watch, with an <see cref="OperationCanceledException"/>.</param>
    IBroadcastWatch<TMessage> WatchAsync(CancellationToken cancellationToken = default);
}

/// <summary>
/// The messages of a broadcast for one reader. It ends with its enumeration, its token or its disposal. At a message that this
/// build would misread, the enumeration throws <see cref="ActorDefinitionException"/>.
/// </summary>
/// <typeparam name="TMessage">The type of the messages.</typeparam>
public interface IBroadcastWatch<out TMessage> : IAsyncEnumerable<TMessage>, IDisposable
{
    /// <summary>
    /// How many messages it has missed because a buffer was full. What is lost with a process or a connection is not counted.
    /// </summary>
    long Lost { get; }

    /// <summary>Starts the watch ahead of its enumeration, and returns when all nodes that answer know of it.</summary>
    /// <exception cref="ActorRefusedException">A filter has refused.</exception>
    /// <exception cref="RaftClientException">Too many names are watched; or this is a client, and no node answers.</exception>
    Task StartAsync();
}

/// <summary>A broadcast as a handler has it, from <see cref="ActorContext.GetBroadcast"/>.</summary>
/// <typeparam name="TMessage">The type of the messages.</typeparam>
public sealed class BroadcastSender<TMessage>
    where TMessage : notnull
{
    private readonly ActorContext _context;
    private readonly string _name;

    internal BroadcastSender(ActorContext context, string name) =>
        (_context, _name) = (context, BroadcastKey.ProblemOf(name) is { } why ? throw new ActorRefusedException(why) : name);

    /// <summary>Sends a message after the command is committed, and not if it fails. Nothing of it is in the log.</summary>
    /// <param name="message">The message, of at most 128 KiB.</param>
    /// <exception cref="ActorDefinitionException">It is too large or can't be written, or the handler is a query.</exception>
    public void Send(TMessage message)
    {
        ArgumentNullException.ThrowIfNull(message);
        _context.Add(new SendBroadcast(typeof(TMessage), _name, message));
    }
}

/// <summary>A message for the watchers of a broadcast, from <see cref="BroadcastSender{TMessage}.Send"/>.</summary>
/// <param name="MessageType">The type of the broadcast's messages.</param>
/// <param name="Name">The name of the broadcast.</param>
/// <param name="Message">The message.</param>
public sealed record SendBroadcast(Type MessageType, string Name, object Message) : ActorAction;

/// <summary>
/// The <see cref="ActorMessage.Body"/> that filters get for a broadcast. Its <see cref="ActorMessage.Method"/> is
/// <c>SendAsync</c> or <c>WatchAsync</c> of <see cref="IBroadcast{TMessage}"/>.
/// </summary>
/// <param name="MessageType">The full or the given stored name of the messages' type, which a node need not have.</param>
public sealed record BroadcastRequest(string MessageType);

/// <summary>Names a broadcast in all processes.</summary>
internal static class BroadcastKey
{
    private const int MaxNameLength = 255;

    public static string Of(Type messages, string name) => $"{StoredName.Of(messages).Full}\n{name}";

    public static (string Type, string Name) Parse(string key) =>
        key.Split('\n', 2) is [var type, var name] ? (type, name) : ("", key);

    /// <summary>Says what is wrong with a name; null if nothing is. Half of a surrogate pair would change on the wire.</summary>
    public static string? ProblemOf(string name) =>
        name.Length is 0 or > MaxNameLength
            ? $"A broadcast's name has 1 to {MaxNameLength} characters, but this one has {name.Length}."
        : Ascii.IsValid(name) || Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(name)) == name ? null
        : "A broadcast's name must be valid Unicode, but this one has half of a surrogate pair.";
}
