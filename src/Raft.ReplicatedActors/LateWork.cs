using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace Raft.ReplicatedActors;

/// <summary>Code that uses an actor outside its handlers, as a task does that nobody has awaited.</summary>
internal static class LateWork
{
    /// <summary>Returns an exception for the log, with the stack that names the program's method.</summary>
    public static Exception Here(string why) => ExceptionDispatchInfo.SetCurrentStackTrace(new InvalidOperationException(why));

    /// <summary>
    /// Whether an exception would end a task. In a timer's callback or an async void method, it ends the process.
    /// </summary>
    public static bool IsInTask()
    {
        foreach (var type in new StackTrace().GetFrames().Select(frame => frame.GetMethod()?.DeclaringType).OfType<Type>())
        {
            if (type.IsAssignableTo(typeof(Task))) return true;
            if (type.IsAssignableTo(typeof(IAsyncStateMachine)))
                return !type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
                    .Any(field => field.FieldType == typeof(AsyncVoidMethodBuilder));
        }

        return false;
    }
}
