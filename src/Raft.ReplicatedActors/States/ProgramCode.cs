using System.Reflection;
using System.Runtime.CompilerServices;

namespace Raft.ReplicatedActors.States;

/// <summary>Follows the calls of the program's own code.</summary>
internal static class ProgramCode
{
    private const int MaxMethods = 500;

    /// <summary>The generator of regular expressions writes into a namespace of .NET.</summary>
    public static bool IsOfProgram(Type type) =>
        !type.HasElementType && !type.IsGenericParameter && type.Assembly != typeof(ProgramCode).Assembly
        && (!Fields.IsOfDotNet(type) || type.Namespace!.EndsWith(".Generated", StringComparison.Ordinal));

    /// <summary>Returns the instructions of a method, and of the methods and lambdas that it reaches.</summary>
    public static IEnumerable<Instruction> ReachedFrom(MethodBase first, bool entersConstructors)
    {
        var (open, seen) = (new Queue<MethodBase>([first]), new HashSet<MethodBase> { first });
        void Add(MemberInfo? member)
        {
            if (member is MethodBase { DeclaringType: { } owner } next && (entersConstructors || next is MethodInfo)
                && IsOfProgram(owner) && seen.Count < MaxMethods && seen.Add(next))
                open.Enqueue(next);
        }

        while (open.TryDequeue(out var method))
        {
            // A library may refer to an assembly that is missing.
            foreach (var step in UserCode.OrDefault(() => MethodCode.Of(method)) ?? [])
            {
                yield return step;
                Add(step.Member);
            }

            Add(UserCode.OrDefault(() =>
                method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType.GetMethod("MoveNext", Fields.Own)));
        }
    }
}
