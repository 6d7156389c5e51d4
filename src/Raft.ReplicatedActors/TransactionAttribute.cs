namespace Raft.ReplicatedActors;

/// <summary>
/// Makes an asynchronous handler of a command, and the commands that it awaits, one entry of the log: all take effect, or none
/// does if the handler throws. It may call only actors with its own affinity key (<c>PlaceBy</c>), and nobody sees their new
/// states before the commit. It locks those actors, and runs again after a deadlock.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class TransactionAttribute : Attribute;
