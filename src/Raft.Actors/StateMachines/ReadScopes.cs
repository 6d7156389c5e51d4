namespace Raft.Actors.StateMachines;

/// <summary>
/// Names the parts of a state that queries read and commands change, so that the holder of a read lease can answer a query while
/// commands on other parts are under way. Both functions run on the node's thread, so they must look only at the bytes, which
/// may be invalid. Both return null for anything that they don't know to be confined to some parts.
/// </summary>
/// <param name="OfQuery">Returns the one part that a query reads.</param>
/// <param name="OfCommand">Returns all parts that a command may change.</param>
internal sealed record ReadScopes(
    Func<ReadOnlyMemory<byte>, string?> OfQuery, Func<ReadOnlyMemory<byte>, IEnumerable<string>?> OfCommand);
