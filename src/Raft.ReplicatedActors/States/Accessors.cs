using System.Reflection;
using System.Reflection.Emit;

namespace Raft.ReplicatedActors.States;

/// <summary>Finds the getters, setters and constructors that only pass values on. In doubt, they do more.</summary>
internal static class Accessors
{
    /// <summary>Returns the field that a getter returns; null if it computes its value.</summary>
    /// <param name="getter">The getter.</param>
    /// <param name="mayWrap">Whether a read-only view of the field counts too.</param>
    public static FieldInfo? FieldOf(MethodInfo? getter, bool mayWrap)
    {
        var code = MethodCode.Of(getter);

        // Without optimization, a result passes through a local variable.
        code.RemoveAll(one => one.Code == OpCodes.Stloc_0 || one.Code == OpCodes.Ldloc_0 || one.Code == OpCodes.Br_S);
        if (mayWrap && code is [_, _, { Member.Name: "AsReadOnly" } view, _] && Fields.IsOfDotNet(view.Member!.DeclaringType!))
            code.RemoveAt(2);
        return code is [{ Argument: 0 }, var load, _] && load.Code == OpCodes.Ldfld ? load.Member as FieldInfo : null;
    }

    /// <summary>Whether a setter or a constructor stores each argument as it is, and does nothing else with them.</summary>
    /// <param name="method">The setter or the constructor.</param>
    /// <param name="fields">For each parameter, the field that should get it.</param>
    public static bool OnlyStores(MethodBase? method, params IReadOnlyList<FieldInfo?> fields)
    {
        var code = MethodCode.Of(method);
        for (var position = 0; position < fields.Count; position++)
        {
            var load = code.FindIndex(instruction => instruction.Argument == position + 1);
            if (load < 1 || code[load - 1].Argument != 0 || !Stores(code[load + 1], fields[position])) return false;
            code.RemoveRange(load - 1, 3);
        }

        if (code.Exists(instruction => instruction.Argument > 0)) return false;

        // Initializers can't reach the object, and they precede the call of the base constructor. A body follows it.
        return code is [_] || (code is [.., { Member: ConstructorInfo } last, _] && last.Code == OpCodes.Call);
    }

    private static bool Stores(Instruction instruction, FieldInfo? field) => field is not null && instruction.Member switch
    {
        FieldInfo target => instruction.Code == OpCodes.Stfld && target.HasSameMetadataDefinitionAs(field),
        MethodInfo setter => instruction is { Method: ConstructorInfo } && instruction.Code == OpCodes.Call
            && OnlyStores(setter, field),
        _ => false,
    };
}
