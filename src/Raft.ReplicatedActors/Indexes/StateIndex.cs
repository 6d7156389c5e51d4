using System.Collections;
using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using Raft.ReplicatedActors.Ordering;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Indexes;

/// <summary>One index of a kind, as this build defines it. Thread-safe.</summary>
internal sealed class StateIndex
{
    /// <summary>The number of values that one actor can have in one index.</summary>
    public const int MaxValues = 1000;

    private const int MaxParts = 4;

    private readonly Func<object, object?> _get;
    private readonly OrderedType[] _parts;

    /// <summary>The program may not have read its settings yet when its actors are added.</summary>
    private readonly Lazy<string> _id;

    /// <exception cref="ActorDefinitionException">The member can't be an index.</exception>
    public StateIndex(string kind, MemberInfo member, int version, StateVersions states)
    {
        (Name, Title) = (member.Name, $"{kind}.{member.Name}");
        (var type, Source) = member switch
        {
            FieldInfo { IsStatic: false } field => (field.FieldType, member),
            PropertyInfo { GetMethod: { IsStatic: false } get } when get.GetParameters() is [] => (get.ReturnType, get),
            _ => throw Unfit("it is not a member of each state that can be read"),
        };
        HasElements = PartsOf(type) is null;
        _parts = PartsOf(HasElements ? ElementOf(type) : type) ?? throw Unfit(
            $"{StoredName.Of(type).Local} has no order. Index a computed member that returns a text, a number, a date, an enum "
            + $"or a Guid, a tuple of up to {MaxParts} of those, or a collection of such values");
        var names = member.GetCustomAttribute<TupleElementNamesAttribute>()?.TransformNames;
        PartNames = _parts.Length == 1 ? [Name] : [.. _parts.Select((_, i) => names?.ElementAtOrDefault(i) ?? $"Item{i + 1}")];

        var code = new IndexCode(states.Current.Shape);
        code.Add($"{Title} {version} {states.Current.Version} {HasElements} {string.Join(' ', _parts.Select(one => one.Order))}");
        code.Add(Source, states.Migrations.Select(migration => migration.Method));
        MayVary = code.MayVary;
        _id = code.Outside is not { } outside ? new Lazy<string>(code.Complete) : throw Unfit(
            $"it depends on {outside}, which can change while the stored state does not. Index what is stored, and compare in "
            + "the search");

        var state = Expression.Parameter(typeof(object));
        var value = Expression.MakeMemberAccess(Expression.Convert(state, member.DeclaringType!), member);
        _get = Expression.Lambda<Func<object, object?>>(Expression.Convert(value, typeof(object)), state).Compile();
    }

    public string Name { get; }

    /// <summary>The kind and the name.</summary>
    public string Title { get; }

    /// <summary>The field, or the getter.</summary>
    public MemberInfo Source { get; }

    /// <summary>Differs between two builds unless they compute the same entries.</summary>
    public string Id => _id.Value;

    /// <summary>Whether it has each element of a collection.</summary>
    public bool HasElements { get; }

    /// <inheritdoc cref="IndexCode.MayVary"/>
    public bool MayVary { get; }

    public IReadOnlyList<OrderedType> Parts => _parts;

    /// <summary>The names of a tuple's members, or else only <see cref="Name"/>.</summary>
    public IReadOnlyList<string> PartNames { get; }

    /// <inheritdoc cref="AddEntries" path="/exception"/>
    public List<string> EntriesOf(object? state)
    {
        List<string> entries = [];
        AddEntries(state, entries);
        return entries;
    }

    /// <summary>Runs the program's getter, and adds all of a state's <see cref="IndexEntries"/> or none.</summary>
    /// <exception cref="ActorDefinitionException">The getter has thrown, or its value is too large.</exception>
    public void AddEntries(object? state, ICollection<string> entries)
    {
        try
        {
            var value = state is null ? null : _get(state);
            if (state is not null && !HasElements)
            {
                entries.Add(EntryOf(value));
                return;
            }

            string[] all = [.. (value as IEnumerable)?.Cast<object?>().Select(EntryOf).Distinct().Take(MaxValues + 1) ?? []];
            if (all.Length > MaxValues) throw new ArgumentException($"It has more than {MaxValues} different values.");
            foreach (var entry in all.Order(StringComparer.Ordinal).DefaultIfEmpty(Id)) entries.Add(entry);
        }
        catch (Exception e) when (e is not (OutOfMemoryException or ThreadInterruptedException or ActorFailedException))
        {
            throw new ActorDefinitionException(
                $"The index {Title} can't take this state ({e.GetType().Name}: {e.Message.TrimEnd('.')}). Let the member return "
                + "null or a smaller value for it.");
        }
    }

    private static OrderedType[]? PartsOf(Type? type)
    {
        if (type is null) return null;
        type = Nullable.GetUnderlyingType(type) ?? type;
        Type[] members = type.IsAssignableTo(typeof(ITuple)) && Fields.IsOfDotNet(type) ? type.GenericTypeArguments : [type];
        OrderedType[] parts = [.. members.Select(OrderedType.Of).OfType<OrderedType>()];
        return parts.Length == members.Length && parts.Length is > 0 and <= MaxParts ? parts : null;
    }

    private static Type? ElementOf(Type type) => type == typeof(byte[]) ? null : type.GetInterfaces().Append(type)
        .FirstOrDefault(one => one.IsGenericType && one.GetGenericTypeDefinition() == typeof(IEnumerable<>))
        ?.GenericTypeArguments[0];

    private string EntryOf(object? value)
    {
        var entry = Id;
        for (var i = 0; i < _parts.Length; i++) entry += _parts[i].KeyOf(value is ITuple tuple ? tuple[i] : value);
        return entry;
    }

    private ActorDefinitionException Unfit(string why) => new($"{Title} can't be [Indexed]: {why}.");
}
