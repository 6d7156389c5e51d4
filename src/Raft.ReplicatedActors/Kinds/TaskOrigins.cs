using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>
/// Tells from its code where a method gets its tasks. At run time, nothing shows that it has awaited one that had already ended.
/// </summary>
internal static class TaskOrigins
{
    private static readonly Type[] Tasks = [typeof(Task), typeof(Task<>), typeof(ValueTask), typeof(ValueTask<>)];

    private static readonly Type[] Promises =
        [typeof(TaskCompletionSource), typeof(TaskCompletionSource<>), typeof(IAsyncEnumerable<>), typeof(IAsyncEnumerator<>)];

    /// <summary>Whether its code proves that all come from actors, or from methods of <see cref="Task"/>.</summary>
    public static bool AreOnlyActors(MethodInfo method) => AreOnlyActors(method, []);

    private static bool AreOnlyActors(MethodInfo method, HashSet<MethodInfo> seen)
    {
        if (!seen.Add(DefinitionOf(method))) return true;
        var machine = method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType;
        var code = MethodCode.Of(machine?.GetMethod(nameof(IAsyncStateMachine.MoveNext), Fields.Own) ?? method);
        return code.Count > 0 && code.TrueForAll(one => one.Member switch
        {
            // The compiler's fields hold variables. Any other one may have a task of anybody.
            FieldInfo field => field.DeclaringType!.Name.StartsWith('<') || !HasTasks(field.FieldType),
            MethodInfo used => GivesOnlyActors(used, one.Code, seen),
            _ => true,
        });
    }

    private static bool GivesOnlyActors(MethodInfo used, OpCode use, HashSet<MethodInfo> seen)
    {
        var owner = used.DeclaringType!;
        if (owner.Assembly == typeof(IActor).Assembly || (owner.IsInterface && owner.IsAssignableTo(typeof(IActor)))) return true;
        if (owner.IsAssignableTo(typeof(Delegate)) || owner.IsArray) return !HasTasks(used.ReturnType);

        // A collection or a query of LINQ returns only the tasks that it was given.
        if (Fields.IsOfDotNet(owner))
            return Tasks.Contains(DefinitionOf(owner)) || owner.Namespace == typeof(TaskAwaiter).Namespace
                || !HasTasks(DefinitionOf(used).ReturnType);
        var isUnknown = used.IsVirtual && !used.IsFinal && !owner.IsSealed;
        var isLambda = use == OpCodes.Ldftn || used.Name.StartsWith('<');
        return !(HasTasks(used.ReturnType) || isLambda) || (!isUnknown && AreOnlyActors(used, seen));
    }

    private static bool HasTasks(Type type) => type.HasElementType
        ? HasTasks(type.GetElementType()!)
        : Promises.Contains(DefinitionOf(type)) || type.IsAssignableTo(typeof(INotifyCompletion))
            || type.GetMember(nameof(Task.GetAwaiter)).Length > 0 || Array.Exists(type.GenericTypeArguments, HasTasks);

    private static Type DefinitionOf(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : type;

    private static MethodInfo DefinitionOf(MethodInfo method) => (MethodInfo)method.Module.ResolveMethod(method.MetadataToken)!;
}
