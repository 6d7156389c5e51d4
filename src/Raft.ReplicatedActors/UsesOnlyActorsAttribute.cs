namespace Raft.ReplicatedActors;

/// <summary>
/// Says that a query, or each query of a class, learns nothing from outside the actors: it calls no service, and reads no file
/// and no static value that changes. The queries that it awaits in its own group then need no round trip of their own, if they
/// have the attribute too. They may miss a write that was acknowledged after the outermost one began.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method, Inherited = false)]
public sealed class UsesOnlyActorsAttribute : Attribute;
