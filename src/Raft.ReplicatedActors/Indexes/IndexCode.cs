using System.Buffers.Text;
using System.IO.Hashing;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Serialization;
using Raft.ReplicatedActors.Ordering;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.States;
using static Raft.ReplicatedActors.States.ProgramCode;

namespace Raft.ReplicatedActors.Indexes;

/// <summary>
/// Hashes the program's code behind an indexed member, so that a deploy which changes it builds another index. It follows calls,
/// overrides and initializers, and leaves out the tokens and generated names that any edit of an assembly changes.
/// </summary>
/// <param name="shape">The shape of the state.</param>
/// <param name="methods">Gets the methods whose code is hashed.</param>
internal sealed class IndexCode(Shape shape, ISet<MethodBase>? methods = null)
{
    private const int MaxMembers = 10_000;
    private const int MaxTypes = 500;
    private const BindingFlags All = Fields.Own | BindingFlags.Static;

    private static readonly string[] Varying =
    [
        "DateTime.get_Now", "DateTime.get_UtcNow", "DateTime.get_Today", "DateTimeOffset.get_Now", "DateTimeOffset.get_UtcNow",
        "TimeProvider.GetUtcNow", "TimeProvider.GetLocalNow", "Guid.NewGuid", "Guid.CreateVersion7", "Random.Next",
        "Random.NextDouble", "Random.NextInt64", "Environment.GetEnvironmentVariable", "Object.GetHashCode", "HashCode.Combine",
        "StringComparer.GetHashCode", "String.GetHashCode",
    ];

    private readonly XxHash3 _hash = new();
    private readonly Dictionary<MemberInfo, int> _seen = [];
    private readonly Queue<MemberInfo> _open = new();
    private readonly Queue<FieldInfo> _read = new();
    private readonly List<Type> _types = [];
    private readonly List<Type> _filled = [];

    /// <summary>The types of the static fields that the code reads, such as a class of options.</summary>
    private readonly HashSet<Type> _shared = [];

    /// <summary>Whether the code calls .NET, which may call back into any object that it gets.</summary>
    private bool _callsOut;
    private StaticValues? _statics;

    /// <summary>Whether the code runs only to create a state, where it may use the date.</summary>
    private bool _isCreating;

    /// <summary>Something that the member reads although it is not a part of the state; null if there is nothing.</summary>
    public string? Outside { get; private set; }

    /// <summary>
    /// Whether an initializer or a migration uses the date or chance, so that two readings of a state may differ.
    /// </summary>
    public bool MayVary { get; private set; }

    /// <summary>Adds the values of the static fields that the member reads, and returns the hash as a text.</summary>
    public string Complete()
    {
        if (_statics?.Describe() is [_, ..] values) Add(values);
        return Base64Url.EncodeToString(_hash.GetCurrentHash())[..IndexEntries.IdLength];
    }

    /// <summary>Returns a number that changes with a state's shape, its migrations and its computed members.</summary>
    public static ulong DefinitionOf(StateVersions states, ISet<MethodBase>? methods = null)
    {
        var definition = states.Current.Id;
        void Include(MethodInfo method, string? name, IEnumerable<MethodInfo> migrations)
        {
            var code = new IndexCode(states.Current.Shape, methods);
            if (name is not null) code.Add(name);
            code.Add(method, migrations);
            definition ^= code._hash.GetCurrentHashAsUInt64();
        }

        if (states.Migrations is [var first, ..]) Include(first.Method, name: null, states.Migrations.Select(one => one.Method));
        var getters = (states.Current.WriteBack?.Graph.Types ?? []).SelectMany(type => type.GetProperties())
            .Select(property => property.GetMethod).OfType<MethodInfo>()
            .Where(getter => IsOfProgram(getter.DeclaringType!) && !getter.IsDefined(typeof(CompilerGeneratedAttribute)));
        foreach (var getter in getters.DistinctBy(one => (one.DeclaringType, one.MetadataToken)))
            Include(getter, $"{StoredName.Of(getter.DeclaringType!).Local}.{getter.Name}", []);
        return definition;
    }

    /// <summary>Hashes only the code behind a member, without the values of static fields.</summary>
    public ulong HashOf(MemberInfo member, IEnumerable<MethodInfo> migrations)
    {
        Add(member, migrations);
        return _hash.GetCurrentHashAsUInt64();
    }

    public void Add(string? text) => _hash.Append(Encoding.UTF8.GetBytes($"{text}\n"));

    /// <param name="member">The field, or the getter.</param>
    /// <param name="migrations">They decide the values of the states that are stored in earlier versions.</param>
    public void Add(MemberInfo member, IEnumerable<MethodInfo> migrations)
    {
        Refer(member);
        AddOpen();
        if (_read.FirstOrDefault(field => _shared.Contains(field.DeclaringType!) && IsSetting(field)) is { } setting)
            Outside ??= $"{setting.DeclaringType!.Name}.{Fields.NameOf(setting)}";
        (_statics, _isCreating) = (new StaticValues([.. _read], [.. _filled]), true);
        for (var at = 0; at < _types.Count; AddOpen()) AddCallbacks(_types[at++]);
        foreach (var migration in migrations) Refer(migration);
        for (AddOpen(); _read.TryDequeue(out var field); AddOpen()) AddInitializers(field);
    }

    private static bool IsGenerated(MemberInfo member) => member.DeclaringType!.IsDefined(typeof(CompilerGeneratedAttribute));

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
        foreach (var type in (member as MethodInfo)?.GetGenericArguments() ?? [])
        {
            Note(type);
            if (member.Name is nameof(Enumerable.OfType)) Add(type.Name);
        }

        if (owner is not null) Note(owner);
        if (owner is null || !IsOfProgram(owner))
        {
            var name = $"{owner?.Name}.{member.Name}";
            _callsOut |= !_isCreating && member is MethodInfo;
            if (member.Name is "Add" or "TryAdd" or "GetOrAdd" or "AddOrUpdate" or "set_Item" or "Enqueue" or "Push")
                _filled.Add(owner!);
            MayVary |= Varying.Contains(name);
            if (!_isCreating && Varying.Contains(name)) Outside ??= name.Replace("get_", "", StringComparison.Ordinal);
            Add($"{name} {(member as MethodBase)?.GetParameters().Length}");
            return;
        }

        if (_seen.Count < MaxMembers && _seen.TryAdd(member, _seen.Count)) _open.Enqueue(member);
        Add($"#{_seen.GetValueOrDefault(member)}");
    }

    private void Note(Type type)
    {
        foreach (var inner in type.IsArray ? [type.GetElementType()!] : type.GenericTypeArguments) Note(inner);
        if (IsOfProgram(type) && !type.IsEnum && _types.Count < MaxTypes && !_types.Contains(type)) _types.Add(type);
    }

    /// <summary>Adds the methods that only .NET calls, such as ToString, CompareTo, or a hook of JSON.</summary>
    private void AddCallbacks(Type type)
    {
        if (type.IsInterface) return;
        var overrides = type.GetMethods(Fields.Own)
            .Where(one => _callsOut && !IsOfProgram(one.GetBaseDefinition().DeclaringType!));
        var implementations = type.GetInterfaces()
            .Where(one => _callsOut ? !IsOfProgram(one) : one == typeof(IJsonOnDeserialized))
            .SelectMany(one => type.GetInterfaceMap(one).TargetMethods);
        foreach (var method in overrides.Concat(implementations).OrderBy(one => one.Name, StringComparer.Ordinal))
        {
            if (IsOfProgram(method.DeclaringType!) && !method.IsDefined(typeof(CompilerGeneratedAttribute))) Refer(method);
        }

        foreach (var derived in type.GetCustomAttributes<JsonDerivedTypeAttribute>()) Note(derived.DerivedType);
        if (type.BaseType is { } parent) Note(parent);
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
        methods?.Add(instruction.Method);
        Add(instruction.Code.Name);
        if (instruction.Code.Name!.Split('.')[0] is "stelem" or "ldelema") _filled.Add(typeof(Array));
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
        Note(field.FieldType);
        _read.Enqueue(field);
        if (field.IsStatic) _shared.Add(field.FieldType);
        var canVary = field.IsStatic
            ? PlainTypes.IsScalar(field.FieldType) || IsOfProgram(field.FieldType)
            : IsOfState(field) && Fields.IsGivenUp(field);
        if (!_isCreating && canVary && !field.IsInitOnly) Outside ??= $"{field.DeclaringType!.Name}.{Fields.NameOf(field)}";
    }

    private bool IsOfState(FieldInfo field) => shape.Types?.ContainsKey(StoredName.Of(field.DeclaringType!).Local) == true;

    private bool IsSetting(FieldInfo field) => !field.IsInitOnly && !IsOfState(field) && PlainTypes.IsScalar(field.FieldType);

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
        // Any code of its class's initializer may fill a table, and reading a state runs its setters.
        if (field is { IsStatic: true, DeclaringType.TypeInitializer: { } initializer }) Refer(initializer);
        var setters = field.DeclaringType!.GetProperties(Fields.Own).Select(one => one.SetMethod).OfType<MethodInfo>()
            .Where(one => !one.IsDefined(typeof(CompilerGeneratedAttribute))).OrderBy(one => one.Name, StringComparer.Ordinal);
        foreach (var setter in setters.Where(one => MethodCode.Of(one).Exists(step => step.Member?.Name == field.Name)))
            Refer(setter);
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
