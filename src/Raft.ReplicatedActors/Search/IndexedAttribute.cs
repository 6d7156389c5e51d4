using System.Collections.Concurrent;
using System.Reflection;

namespace Raft.ReplicatedActors.Search;

/// <summary>
/// Makes a property or a field of a state an index, by which <see cref="ActorSearch"/> finds actors. It may be a text, a number,
/// a date, a time, a bool, an enum, a Guid or a reference to an actor; a tuple of up to four of those; or a collection of such
/// values. It may be computed from the state. A deploy that adds or changes it builds the index online.
/// </summary>
/// <example>
/// <code>
/// [Indexed] public Status Status { get; set; }
/// [Indexed] public decimal Total =&gt; Lines.Sum(line =&gt; line.Price);
/// [Indexed] public (string Customer, DateTime Placed) OfCustomer =&gt; (Customer, Placed);
/// </code>
/// </example>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field | AttributeTargets.Parameter)]
public sealed class IndexedAttribute : Attribute
{
    private const BindingFlags All =
        BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, Dictionary<string, (MemberInfo, IndexedAttribute)>> Known = new();

    /// <summary>Another number rebuilds the index. A change of the member's code does that by itself.</summary>
    public int Version { get; set; }

    /// <summary>Returns the indexed members of a state by their names.</summary>
    internal static Dictionary<string, (MemberInfo Member, IndexedAttribute Mark)> In(Type state) => Known.GetOrAdd(state, Find);

    private static Dictionary<string, (MemberInfo, IndexedAttribute)> Find(Type state)
    {
        Dictionary<string, (MemberInfo, IndexedAttribute)> found = new(StringComparer.Ordinal);
        for (var type = state; type is not null; type = type.BaseType)
        {
            var parameters = type.GetConstructors(All).SelectMany(constructor => constructor.GetParameters())
                .ToLookup(one => one.Name, one => one.GetCustomAttribute<IndexedAttribute>(), StringComparer.OrdinalIgnoreCase);
            foreach (var member in type.GetMembers(All).Where(member => member is PropertyInfo or FieldInfo))
            {
                var marks = parameters[member.Name].Prepend(member.GetCustomAttribute<IndexedAttribute>());
                if (marks.FirstOrDefault(one => one is not null) is { } mark) found.TryAdd(member.Name, (member, mark));
            }
        }

        return found;
    }
}
