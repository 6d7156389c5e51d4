using System.Runtime.ExceptionServices;

namespace Raft.ReplicatedActors;

/// <summary>Code that uses an actor outside its handlers, as a task does that nobody has awaited.</summary>
internal static class LateWork
{
    /// <summary>Returns an exception for the log, with the stack that names the program's method.</summary>
    public static Exception Here(string why) => ExceptionDispatchInfo.SetCurrentStackTrace(new InvalidOperationException(why));
}
