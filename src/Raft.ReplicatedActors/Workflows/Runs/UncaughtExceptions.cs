using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>
/// Finds an exception that has ended a branch of a workflow's method, and that nothing has caught. <c>Task.WhenAll</c> throws
/// only its first, so behind a refusal the method would never learn of it. Used on the method's thread.
/// </summary>
internal sealed class UncaughtExceptions
{
    private const int MaxCount = 100;

    private readonly List<Exception> _thrown = [];

    /// <summary>Each refusal of the run, the oldest first. The limit of steps bounds them.</summary>
    private readonly HashSet<Exception> _refusals = [];

    /// <summary>.NET has no other notice of an exception that stays in a task.</summary>
    static UncaughtExceptions() => AppDomain.CurrentDomain.FirstChanceException +=
        static (_, thrown) => (SynchronizationContext.Current as MethodThread)?.Exceptions.Add(thrown.Exception);

    /// <summary>The first refusal that is still in a task, where it may never have been thrown; null for none.</summary>
    public Exception? Refusal => _refusals.FirstOrDefault(one => new StackTrace(one).FrameCount == 0 || HasEndedAsyncMethod(one));

    /// <summary>Returns the exception for the task of a refused step.</summary>
    public Exception NewRefusal(string message)
    {
        var refusal = new ActorRefusedException(message);
        _refusals.Add(refusal);
        return refusal;
    }

    public void ForgetRefusals() => _refusals.Clear();

    /// <summary>Returns the first one that is no refusal, and forgets those; null if there is none.</summary>
    public Exception? Take()
    {
        var first = _thrown.Find(HasEndedAsyncMethod);
        _thrown.Clear();
        return first;
    }

    /// <summary>
    /// A stack trace ends where its exception was last caught. The compiler wraps each <c>async</c> method in one clause that
    /// puts any exception into its task, so if no other clause there could take it, that one has.
    /// </summary>
    private static bool HasEndedAsyncMethod(Exception thrown) =>
        new StackTrace(thrown).GetFrames() is [.., var last] && last.GetMethod() is { DeclaringType: { } type } method
        && type.IsAssignableTo(typeof(IAsyncStateMachine))
        && method.GetMethodBody()?.ExceptionHandlingClauses.Count(clause => clause.Flags == ExceptionHandlingClauseOptions.Filter
            || (clause.Flags == ExceptionHandlingClauseOptions.Clause && clause.CatchType!.IsInstanceOfType(thrown))) == 1;

    private void Add(Exception thrown)
    {
        if (thrown is ActorRefusedException) _refusals.Add(thrown);
        if (thrown is ActorRefusedException or OperationCanceledException || _thrown.Contains(thrown)) return;
        if (_thrown.Count == MaxCount) _thrown.RemoveAll(earlier => !HasEndedAsyncMethod(earlier));
        if (_thrown.Count < MaxCount) _thrown.Add(thrown);
    }
}
