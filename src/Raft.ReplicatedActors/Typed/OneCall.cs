using System.Collections.Concurrent;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Raft.ReplicatedActors.Typed;

/// <summary>Tells from its code whether an asynchronous function ends with its first await. Thread-safe.</summary>
internal static class OneCall
{
    private static readonly ConcurrentDictionary<MethodInfo, bool> Known = new();

    /// <summary>True for a function that awaits nothing.</summary>
    public static bool IsAllOf(MethodInfo function) => Known.GetOrAdd(function, static method =>
    {
        var machine = method.GetCustomAttribute<AsyncStateMachineAttribute>()?.StateMachineType;
        var rest =
            MethodCode.Of(machine?.GetMethod(nameof(IAsyncStateMachine.MoveNext), BindingFlags.Instance | BindingFlags.NonPublic))
            .SkipWhile(one => !IsEndOfAwait(one)).Skip(1).ToArray();
        return !Array.Exists(rest, IsEndOfAwait)
            && rest.TakeWhile(one => one.Code != OpCodes.Leave && one.Code != OpCodes.Leave_S).All(OnlyMovesResult);
    });

    private static bool IsEndOfAwait(Instruction instruction) =>
        instruction.Member is { Name: nameof(TaskAwaiter.GetResult), DeclaringType: { } awaiter }
        && awaiter.IsAssignableTo(typeof(INotifyCompletion));

    /// <summary>Without optimization, the result passes through fields of the compiler.</summary>
    private static bool OnlyMovesResult(Instruction instruction) => instruction.Member is { } member
        ? member is FieldInfo && member.Name.StartsWith("<>s__", StringComparison.Ordinal)
        : instruction.Argument == 0 || instruction.Code == OpCodes.Pop
            || instruction.Code.Name!.Contains("loc", StringComparison.Ordinal);
}
