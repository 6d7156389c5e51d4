using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>Tells from the stack trace of an exception whether the program may have reacted to it.</summary>
internal static class CatchBlocks
{
    /// <summary>
    /// Whether a method on its way, outside this library and .NET, has a <c>catch</c>. A <c>finally</c> that awaits is compiled
    /// to one. In doubt, the answer is yes.
    /// </summary>
    public static bool MayHaveCaught(Exception failure) =>
        new StackTrace(failure).GetFrames() is not [_, ..] frames || frames.Any(frame => MayCatch(frame.GetMethod()));

    private static bool MayCatch(MethodBase? method)
    {
        if (method?.DeclaringType is not { } type) return true;
        if (type.Assembly == typeof(CatchBlocks).Assembly || Fields.IsOfDotNet(type)) return false;

        // An asynchronous method has one that only passes the exception to its task.
        var own = type.IsAssignableTo(typeof(IAsyncStateMachine)) ? 1 : 0;
        return method.GetMethodBody() is not { } body || body.ExceptionHandlingClauses
            .Count(one => one.Flags is ExceptionHandlingClauseOptions.Clause or ExceptionHandlingClauseOptions.Filter) > own;
    }
}
