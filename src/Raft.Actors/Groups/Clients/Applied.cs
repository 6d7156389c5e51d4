using Raft.Actors.Protocol;

namespace Raft.Actors.Clients;

/// <summary>A command is committed, on the disks of a majority, and applied.</summary>
/// <typeparam name="TResult">The type of the result.</typeparam>
/// <param name="Index">The command's log index.</param>
/// <param name="Term">The term of its entry.</param>
/// <param name="Result">What the state machine's <c>Apply</c> returned.</param>
public readonly record struct Applied<TResult>(LogIndex Index, Term Term, TResult Result);

/// <summary>A query is answered.</summary>
/// <typeparam name="TAnswer">The type of the answer.</typeparam>
/// <param name="AppliedIndex">The last log index that the answer reflects.</param>
/// <param name="Answer">What the state machine's <c>Query</c> returned.</param>
public readonly record struct Answered<TAnswer>(LogIndex AppliedIndex, TAnswer Answer);
