using System.Reflection;
using System.Reflection.Emit;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// Finds the fields that keep a hash code. It differs in the next process, so a stored one would break its sets.
/// </summary>
internal static class HashFields
{
    /// <summary>Whether <c>GetHashCode</c> fills the field, as it does again in a copy.</summary>
    public static bool IsCache(FieldInfo field) => MayBe(field)
        && MethodCode.Of(field.DeclaringType!.GetMethod(nameof(GetHashCode), Fields.Own, Type.EmptyTypes))
            .Exists(instruction => Stores(instruction, field));

    /// <summary>Whether a constructor puts a hash code there. Only that constructor can restore it.</summary>
    public static bool IsComputed(FieldInfo field) => MayBe(field)
        && field.DeclaringType!.GetConstructors(Fields.Own).Select(MethodCode.Of).Any(code => code.Zip(code.Skip(1))
            .Any(pair => Stores(pair.Second, field) && pair.First.Member is MethodInfo source
                && (source.Name == nameof(GetHashCode) || source.DeclaringType == typeof(HashCode))));

    private static bool MayBe(FieldInfo field) => field.FieldType == typeof(int) || field.FieldType == typeof(int?);

    private static bool Stores(Instruction instruction, FieldInfo field) =>
        instruction.Code == OpCodes.Stfld && instruction.Member?.HasSameMetadataDefinitionAs(field) == true;
}
