using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Indexes;

/// <summary>
/// Finds out whether the initializer of static data reads something that differs between processes. An object such as a regular
/// expression hides that from <see cref="StaticValues"/>.
/// </summary>
internal static class StaticInputs
{
    private const int MaxMethods = 10_000;

    private static readonly string[] Sources =
    [
        "Microsoft.Extensions.Configuration.", "System.Configuration.", "System.IO.File", "System.Net.Http.", "System.Random.",
        "System.Environment.Get", "System.Environment.get_MachineName", "System.AppContext.", "System.TimeZoneInfo.get_Local",
        "System.DateTime.get_Now", "System.DateTime.get_UtcNow", "System.DateTime.get_Today", "System.DateTimeOffset.get_Now",
        "System.DateTimeOffset.get_UtcNow", "System.Guid.NewGuid",
    ];

    /// <returns>The first such input of a field's class, as a phrase; null if there is none.</returns>
    public static string? Of(FieldInfo field)
    {
        var (open, seen) = (new Queue<MemberInfo>([field]), new HashSet<MethodBase>());
        while (seen.Count < MaxMethods && open.TryDequeue(out var member))
        {
            var method = member is FieldInfo { IsStatic: true } ? member.DeclaringType!.TypeInitializer : member as MethodBase;
            if (method?.DeclaringType is not { } owner || IsOfPlatform(owner) || !seen.Add(method)) continue;
            foreach (var step in MethodCode.Of(method).Where(one => one.Member?.DeclaringType is not null))
            {
                if (IsInput(step)) return $"{NameOf(step.Member!)} (in the static initializer of {field.DeclaringType!.Name})";
                open.Enqueue(step.Member!);
            }
        }

        return null;
    }

    private static bool IsOfPlatform(Type type) =>
        Fields.IsOfDotNet(type) || type.Namespace?.StartsWith("Microsoft.Extensions.", StringComparison.Ordinal) == true;

    private static bool IsInput(Instruction step) => step.Member is FieldInfo read
        ? step.Code == OpCodes.Ldsfld && !read.IsInitOnly && !read.DeclaringType!.IsDefined(typeof(CompilerGeneratedAttribute))
        : Sources.Any(one => $"{step.Member!.DeclaringType}.{step.Member.Name}".StartsWith(one, StringComparison.Ordinal));

    private static string NameOf(MemberInfo member) => $"{member.DeclaringType!.Name}."
        + (member is FieldInfo field ? Fields.NameOf(field) : member.Name.Replace("get_", "", StringComparison.Ordinal));
}
