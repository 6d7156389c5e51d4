namespace Raft.ReplicatedActors;

/// <summary>
/// A command: a message that may change the state of an actor. A reminder can keep a command for years, and nodes with
/// different programs send them to each other. So later versions of its class must read what earlier ones wrote.
/// </summary>
/// <example><code>public sealed record Close : ICommand;</code></example>
public interface ICommand;

/// <summary>A command with a result.</summary>
/// <example><code>public sealed record Deposit(decimal Amount) : ICommand&lt;decimal&gt;;</code></example>
/// <typeparam name="TResult">The type of the result.</typeparam>
public interface ICommand<TResult> : ICommand;

/// <summary>A query: a message that reads the state of an actor and must not change it. It is not written to the log.</summary>
/// <example><code>public sealed record GetBalance : IQuery&lt;decimal&gt;;</code></example>
/// <typeparam name="TAnswer">The type of the answer.</typeparam>
public interface IQuery<TAnswer>;
