using System.Reflection;
using System.Reflection.Emit;

namespace Raft.ReplicatedActors.States;

/// <summary>Finds the initial values that two readings in a row may not tell from constants, such as today's date.</summary>
internal static class Initializers
{
    private static readonly string[] Varying =
    [
        "DateTime.get_Now", "DateTime.get_UtcNow", "DateTime.get_Today", "DateTimeOffset.get_Now", "DateTimeOffset.get_UtcNow",
        "TimeProvider.GetUtcNow", "TimeProvider.GetLocalNow", "Random.get_Shared", "RandomNumberGenerator.GetInt32",
        "Guid.NewGuid", "Guid.CreateVersion7",
    ];

    /// <summary>Returns the source of time or chance that a method uses, also in the program's helpers; null for none.</summary>
    /// <param name="method">The method.</param>
    /// <param name="entersConstructors">Whether constructors count, although their caller may replace what they assign.</param>
    public static string? SourceIn(MethodBase method, bool entersConstructors = false) =>
        ProgramCode.ReachedFrom(method, entersConstructors).Select(step => SourceOf(step.Member))
            .FirstOrDefault(source => source is not null);

    /// <summary>Whether a field's initializer uses the clock or chance, also in the program's helpers.</summary>
    public static bool Varies(FieldInfo? field) => field?.DeclaringType is { IsValueType: false } owner
        && owner.GetConstructors(Fields.Own).Any(constructor => Varies(field, MethodCode.Of(constructor)));

    private static string? SourceOf(MemberInfo? member) => $"{member?.DeclaringType?.Name}.{member?.Name}" is var name
        && Varying.Contains(name) ? name.Replace("get_", "", StringComparison.Ordinal) : null;

    private static bool CallsSource(MemberInfo member) => member is MethodBase helper
        && ProgramCode.IsOfProgram(helper.DeclaringType!) && SourceIn(helper, entersConstructors: true) is not null;

    /// <summary>The compiler puts the initializers before the call of the base's constructor.</summary>
    private static bool Varies(FieldInfo field, List<Instruction> constructor)
    {
        var (owner, varies) = (field.DeclaringType!, false);
        foreach (var step in constructor)
        {
            if (step.Member is not { DeclaringType: { } type } member) continue;
            if (step.Code == OpCodes.Call && member is ConstructorInfo && (type == owner || type == owner.BaseType)) break;
            var isStore = step.Code == OpCodes.Stfld && type == owner;
            if (isStore && member.Name == field.Name) return varies;
            varies = !isStore && (varies || SourceOf(member) is not null || CallsSource(member));
        }

        return false;
    }
}
