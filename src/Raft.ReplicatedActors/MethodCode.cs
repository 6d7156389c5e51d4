using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Raft.ReplicatedActors;

/// <summary>Reads the code of the program's methods, for what no metadata says.</summary>
internal static class MethodCode
{
    private static readonly Dictionary<short, OpCode> Codes = typeof(OpCodes).GetFields(BindingFlags.Public | BindingFlags.Static)
        .Select(field => (OpCode)field.GetValue(null)!).ToDictionary(code => code.Value);

    /// <summary>The compiler either makes a state machine of an async method, or leaves that to the runtime.</summary>
    public static bool IsAsync(MethodInfo method) => method.IsDefined(typeof(AsyncStateMachineAttribute), inherit: false)
        || method.MethodImplementationFlags.HasFlag(MethodImplAttributes.Async);

    /// <summary>Returns the instructions, without those that do nothing or only count for a coverage report.</summary>
    public static List<Instruction> Of(MethodBase? method)
    {
        var all = new List<Instruction>();
        for (ReadOnlySpan<byte> body = method?.GetMethodBody()?.GetILAsByteArray(); !body.IsEmpty;)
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
            var bytes = body[..size].ToArray();
            body = body[size..];
            var next = new Instruction(method!, code, operand) { Bytes = bytes };
            if (code == OpCodes.Call && all.Count > 0 && next.Member?.Name is "RecordHit" or "RecordSingleHit")
                all.RemoveAt(all.Count - 1);
            else if (code != OpCodes.Nop) all.Add(next);
        }

        return all;
    }
}

/// <summary>An instruction of a method.</summary>
internal readonly record struct Instruction(MethodBase Method, OpCode Code, int Operand)
{
    /// <summary>The whole operand, which may be longer than an integer.</summary>
    public byte[] Bytes { get; init; } = [];

    /// <summary>The argument that it uses, where 0 is the object; -1 for none.</summary>
    public int Argument =>
        Code.Value >= OpCodes.Ldarg_0.Value && Code.Value <= OpCodes.Ldarg_3.Value ? Code.Value - OpCodes.Ldarg_0.Value
        : Code.Name is "ldarg" or "ldarg.s" or "ldarga" or "ldarga.s" or "starg" or "starg.s" ? Operand
        : -1;

    /// <summary>The field or method that it uses; null for none, or one whose assembly is missing.</summary>
    public MemberInfo? Member
    {
        get
        {
            try
            {
                return Code.OperandType is OperandType.InlineField or OperandType.InlineMethod
                    ? Method.Module.ResolveMember(
                        Operand,
                        Method.DeclaringType?.GetGenericArguments(),
                        Method.IsGenericMethod ? Method.GetGenericArguments() : null)
                    : null;
            }
            catch (Exception e) when (e is ArgumentException or TypeLoadException or IOException or MissingMemberException)
            {
                return null;
            }
        }
    }
}
