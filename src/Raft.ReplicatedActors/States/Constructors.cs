using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// Reads the code of constructors. JSON calls one at each load, and no metadata says whether it changes or rejects its arguments.
/// </summary>
internal static class Constructors
{
    private static readonly Dictionary<short, OpCode> Codes = typeof(OpCodes).GetFields(BindingFlags.Public | BindingFlags.Static)
        .Select(field => (OpCode)field.GetValue(null)!).ToDictionary(code => code.Value);

    /// <summary>Whether it stores each argument as it is, and does nothing else with them. False in case of doubt.</summary>
    /// <param name="constructor">The constructor.</param>
    /// <param name="fields">For each parameter, the field that must get it.</param>
    public static bool OnlyStores(ConstructorInfo constructor, IReadOnlyList<FieldInfo?> fields)
    {
        if (constructor.GetMethodBody()?.GetILAsByteArray() is not { } body) return false;
        var code = Decode(body);
        for (var position = 0; position < fields.Count; position++)
        {
            var load = code.FindIndex(instruction => instruction.Argument == position + 1);
            if (load < 1 || code[load - 1].Argument != 0 || !Stores(constructor, code[load + 1], fields[position])) return false;
            code.RemoveRange(load - 1, 3);
        }

        if (code.Exists(instruction => instruction.Argument > 0)) return false;

        // Initializers can't reach the object, and they precede the call of the base constructor. A body follows it.
        return code is [_]
            || (code is [.., var last, _] && last.Code == OpCodes.Call && Resolve(constructor, last) is ConstructorInfo);
    }

    private static bool Stores(ConstructorInfo constructor, Instruction instruction, FieldInfo? field)
    {
        if (field is null || (instruction.Code != OpCodes.Stfld && instruction.Code != OpCodes.Call)) return false;
        var target = Resolve(constructor, instruction)!;
        return target.HasSameMetadataDefinitionAs(field)
            || (Fields.MemberOf(field) is PropertyInfo { SetMethod: { } setter } && target.HasSameMetadataDefinitionAs(setter));
    }

    private static MemberInfo? Resolve(ConstructorInfo constructor, Instruction instruction) =>
        constructor.Module.ResolveMember(instruction.Operand, constructor.DeclaringType!.GetGenericArguments(), null);

    private static List<Instruction> Decode(ReadOnlySpan<byte> body)
    {
        var all = new List<Instruction>();
        while (!body.IsEmpty)
        {
            var code = Codes[body[0] == OpCodes.Prefix1.Value ? BinaryPrimitives.ReadInt16BigEndian(body) : body[0]];
            body = body[code.Size..];
            var (size, operand) = code.OperandType switch
            {
                OperandType.InlineNone => (0, 0),
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => (1, body[0]),
                OperandType.InlineVar => (2, BinaryPrimitives.ReadUInt16LittleEndian(body)),
                OperandType.InlineI8 or OperandType.InlineR => (8, 0),
                OperandType.InlineSwitch => (4 + (4 * BinaryPrimitives.ReadInt32LittleEndian(body)), 0),
                _ => (4, BinaryPrimitives.ReadInt32LittleEndian(body)),
            };
            body = body[size..];
            if (code != OpCodes.Nop) all.Add(new Instruction(code, operand));
        }

        return all;
    }

    private readonly record struct Instruction(OpCode Code, int Operand)
    {
        /// <summary>The argument that it uses, where 0 is the object; -1 for none.</summary>
        public int Argument =>
            Code.Value >= OpCodes.Ldarg_0.Value && Code.Value <= OpCodes.Ldarg_3.Value ? Code.Value - OpCodes.Ldarg_0.Value
            : Code.Name is "ldarg" or "ldarg.s" or "ldarga" or "ldarga.s" or "starg" or "starg.s" ? Operand
            : -1;
    }
}
