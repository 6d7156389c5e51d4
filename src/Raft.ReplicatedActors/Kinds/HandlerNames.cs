namespace Raft.ReplicatedActors.Kinds;

/// <summary>Finds the handler of a stored message, which another build may have named.</summary>
internal sealed class HandlerNames
{
    private readonly Dictionary<string, MessageHandler> _byName = new(StringComparer.Ordinal);
    private readonly Dictionary<string, MessageHandler> _byLocalName = new(StringComparer.Ordinal);

    /// <param name="handlers">The handlers of one kind.</param>
    public HandlerNames(IEnumerable<MessageHandler> handlers)
    {
        foreach (var alike in handlers.GroupBy(handler => handler.StoredName.Local))
        {
            if (alike.ToArray() is [var only]) _byLocalName[alike.Key] = _byName[alike.Key] = only;
        }

        foreach (var handler in handlers) _byName[handler.Name] = _byName[handler.StoredName.Full] = handler;
    }

    /// <summary>
    /// A sender that has two messages of a local name stores their full names as their names. So only a message without such a
    /// rival, in its sender and here, is found after it has moved.
    /// </summary>
    /// <param name="name">The sender's <see cref="MessageHandler.Name"/>.</param>
    /// <param name="full">The full name; empty if the sender has left it out.</param>
    /// <returns>Null if no handler fits, or several do.</returns>
    public MessageHandler? Find(string name, string full) => full.Length == 0
        ? _byName.GetValueOrDefault(name)
        : _byName.GetValueOrDefault(full) ?? _byLocalName.GetValueOrDefault(StoredName.LocalOf(full));
}
