using System.Buffers.Text;
using System.IO.Hashing;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Text;
using Raft.ReplicatedActors.Ordering;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Indexes;

/// <summary>
/// Hashes the program's code behind an indexed member, so that a deploy which changes it builds another index. It follows calls,
/// overrides and initializers, and leaves out the tokens and generated names that any edit of an assembly changes.
/// </summary>
/// <param name="shape">The shape of the state.</param>
internal sealed class IndexCode(Shape shape)
{
    private const int MaxMembers = 10_000;
    private const BindingFlags All = Fields.Own | BindingFlags.Static;

    private static readonly string[] Varying =
    [
        "DateTime.get_Now", "DateTime.get_UtcNow", "DateTime.get_Today", "DateTimeOffset.get_Now", "DateTimeOffset.get_UtcNow",
        "TimeProvider.GetUtcNow", "TimeProvider.GetLocalNow", "Guid.NewGuid", "Guid.CreateVersion7", "Random.Next",
        "Random.NextDouble", "Random.NextInt64", "Environment.GetEnvironmentVariable",
    ];

    private readonly XxHash3 _hash = new();
    private readonly Dictionary<MemberInfo, int> _seen = [];
    private readonly Queue<MemberInfo> _open = new();
    private readonly Queue<FieldInfo> _read = new();

    /// <summary>Whether the code runs only to create a state, where it may use the date.</summary>
    private bool _isCreating;

    /// <summary>Something that the member reads although it is not a part of the state; null if there is nothing.</summary>
    public string? Outside { get; private set; }

    public string Id => Base64Url.EncodeToString(_hash.GetCurrentHash())[..IndexEntries.IdLength];

    public void Add(string? text) => _hash.Append(Encoding.UTF8.GetBytes($"{text}\n"));

    /// <param name="member">The field, or the getter.</param>
    /// <param name="migrations">They decide the values of the states that are stored in earlier versions.</param>
    public void Add(MemberInfo member, IEnumerable<MethodInfo> migrations)
    {
        Refer(member);
        AddOpen();
        _isCreating = true;
        foreach (var migration in migrations) Refer(migration);
        for (AddOpen(); _read.TryDequeue(out var field); AddOpen()) AddInitializers(field);
    }

    private static bool IsGenerated(MemberInfo member) => member.DeclaringType!.Name.StartsWith('<');

    private static IEnumerable<MethodInfo> OverridesOf(MethodInfo method)
    {
        var owner = method.DeclaringType!;
        return !method.IsVirtual || method.IsFinal || owner.IsSealed ? [] :
            from type in (UserCode.OrDefault(owner.Assembly.GetTypes) ?? []).OrderBy(one => one.FullName, StringComparer.Ordinal)
            where type != owner && type.IsAssignableTo(owner)
            from other in type.GetMethods(Fields.Own)
            where other.IsVirtual && other.Name.Split('.')[^1] == method.Name
            select other;
    }

    private void AddOpen()
    {
        while (_open.TryDequeue(out var member))
        {
            if (member is FieldInfo field) AddField(field);
            else AddMethod((MethodBase)member);
        }
    }

    private void Refer(MemberInfo member)
    {
        var owner = member.DeclaringType;
        if (owner is null || owner.IsArray || Fields.IsOfDotNet(owner) || owner.Assembly == typeof(IndexCode).Assembly)
        {
            var name = $"{owner?.Name}.{member.Name}";
            if (!_isCreating && Varying.Contains(name)) Outside ??= name.Replace("get_", "", StringComparison.Ordinal);
            Add($"{name} {(member as MethodBase)?.GetParameters().Length}");
            return;
        }

        if (_seen.Count < MaxMembers && _seen.TryAdd(member, _seen.Count)) _open.Enqueue(member);
        Add($"#{_seen.GetValueOrDefault(member)}");
    }

    private void AddMethod(MethodBase method)
    {
        foreach (var instruction in MethodCode.Of(method)) Add(instruction);
        if (method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType.GetMethod("MoveNext", All) is { } body)
            Refer(body);
        foreach (var other in method is MethodInfo declared ? OverridesOf(declared) : []) Refer(other);
    }

    private void Add(Instruction instruction)
    {
        Add(instruction.Code.Name);
        if (instruction.Member is { } member) Refer(member);
        else if (instruction.Code == OpCodes.Ldstr) Add(instruction.Method.Module.ResolveString(instruction.Operand));
        else if (instruction.Code.OperandType is OperandType.InlineType or OperandType.InlineTok) AddToken(instruction);
        else _hash.Append(instruction.Bytes);
    }

    /// <summary>The constants of an array are in a field that is named after their hash.</summary>
    private void AddToken(Instruction instruction)
    {
        var member = UserCode.OrDefault(() => instruction.Method.Module.ResolveMember(instruction.Operand));
        if (member is not null && !member.Name.StartsWith('<')) Add(member.Name);
        if (member is Type { IsEnum: true } boxed) Add(string.Join(' ', Enum.GetNames(boxed)));
    }

    private void AddField(FieldInfo field)
    {
        if (field.Attributes.HasFlag(FieldAttributes.HasFieldRVA)) Add(field.Name);
        if (IsGenerated(field)) return;
        Add(Fields.NameOf(field));
        AddEnumsIn(field.FieldType);
        _read.Enqueue(field);
        var isOfState = shape.Types?.ContainsKey(StoredName.Of(field.DeclaringType!).Local) == true;
        var canVary = field.IsStatic ? PlainTypes.IsScalar(field.FieldType) : isOfState && Fields.IsGivenUp(field);
        if (!_isCreating && canVary && !field.IsInitOnly) Outside ??= $"{field.DeclaringType!.Name}.{Fields.NameOf(field)}";
    }

    /// <summary>An enum that is stored by its names may get other numbers in a compatible deploy.</summary>
    private void AddEnumsIn(Type type)
    {
        foreach (var inner in type.IsArray ? [type.GetElementType()!] : type.GenericTypeArguments) AddEnumsIn(inner);
        var forms = type.IsEnum ? shape.Types?.Where(one => one.Key.Split('#')[0] == StoredName.Of(type).Local) : null;
        if (forms?.Any(form => form.Value.Texts is not null) != true) return;
        foreach (Enum value in Enum.GetValues(type)) Add($"{value} {value:D}");
    }

    /// <summary>A state that was stored before a member existed gets its initial value.</summary>
    private void AddInitializers(FieldInfo field)
    {
        foreach (var constructor in field.DeclaringType!.GetConstructors(All).OrderBy(one => one.MetadataToken))
        {
            var code = MethodCode.Of(constructor);
            for (int at = 0, start = 0; at < code.Count; at++)
            {
                var isStore = code[at].Code == OpCodes.Stfld || code[at].Code == OpCodes.Stsfld;
                if (code[at].Member is not { } target || target.DeclaringType != field.DeclaringType) continue;
                if (!isStore && !target.Name.StartsWith("set_", StringComparison.Ordinal)) continue;
                if (target.Name == field.Name || target.Name == $"set_{Fields.NameOf(field)}") AddValue(code[start..at]);
                start = at + 1;
            }
        }
    }

    /// <summary>Neither the place of a parameter nor that of the base's constructor makes a difference.</summary>
    private void AddValue(List<Instruction> code)
    {
        foreach (var one in code.Where(one => one.Code != OpCodes.Call || one.Member is not ConstructorInfo))
        {
            if (one.Argument < 0) Add(one);
            else if (one.Argument > 0) Add(OrderedType.TextOf(one.Method.GetParameters()[one.Argument - 1].DefaultValue));
        }
    }
}
