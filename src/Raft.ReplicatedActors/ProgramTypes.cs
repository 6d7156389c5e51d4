using System.Collections.Concurrent;
using System.Reflection;

namespace Raft.ReplicatedActors;

/// <summary>
/// The types that an assembly declares or mentions, by their short names. Events and effects are not registered anywhere, so
/// only this tells whether two of them share a name, and which instantiations a generic one has. Thread-safe.
/// </summary>
internal sealed class ProgramTypes
{
    // The tables of an assembly's metadata (ECMA-335, II.22), as the upper byte of a token.
    private const int References = 0x01 << 24;
    private const int Definitions = 0x02 << 24;
    private const int Instantiations = 0x1B << 24;
    private const int MaxRows = 1 << 24;

    private static readonly ConcurrentDictionary<Assembly, ProgramTypes> Known = new();

    private readonly Lazy<ILookup<string, Type>> _declared;
    private readonly Lazy<ILookup<string, Type>> _instantiated;

    private ProgramTypes(Assembly assembly)
    {
        _declared = new(() => Read(assembly, Definitions, References), LazyThreadSafetyMode.PublicationOnly);
        _instantiated = new(() => Read(assembly, Instantiations), LazyThreadSafetyMode.PublicationOnly);
    }

    /// <summary>Returns the types of a short name that some assemblies know. No type has open parameters.</summary>
    public static IEnumerable<Type> Named(string name, params IEnumerable<Assembly> assemblies) => assemblies
        .Where(assembly => assembly != typeof(object).Assembly && !assembly.IsDynamic)
        .SelectMany(assembly => Known.GetOrAdd(assembly, static unknown => new(unknown)).Named(name))
        .Where(type => !type.ContainsGenericParameters)
        .Distinct();

    /// <summary>Returns the types of a local name, as in <see cref="StoredName.Local"/>, that some assemblies know.</summary>
    public static IEnumerable<Type> WithLocalName(string local, params IEnumerable<Assembly> assemblies) => assemblies.Distinct()
        .Where(assembly => assembly != typeof(object).Assembly && !assembly.IsDynamic)
        .Select(assembly => Known.GetOrAdd(assembly, static unknown => new(unknown)))
        .SelectMany(types => types._declared.Value.Select(alike => alike.Key)
            .Where(name => StoredName.LocalOf(name.Split('`')[0]) == local.Split('<')[0]).SelectMany(types.Named))
        .Where(type => !type.ContainsGenericParameters && StoredName.LocalOf(StoredName.Of(type).Local) == local)
        .Distinct();

    private static ILookup<string, Type> Read(Assembly assembly, params int[] tables) => tables
        .SelectMany(table => Rows(assembly.ManifestModule, table))
        .ToLookup(row => row.Name, row => row.Type, StringComparer.Ordinal);

    private static List<(string Name, Type Type)> Rows(Module module, int table)
    {
        var rows = new List<(string, Type)>();
        for (var row = 1; row < MaxRows; row++)
        {
            try
            {
                var type = module.ResolveType(table | row);
                rows.Add((StoredNameAttribute.Of(type), type));
            }
            catch (ArgumentOutOfRangeException)
            {
                break;
            }
            catch (Exception e) when (e is ArgumentException or BadImageFormatException or TypeLoadException or IOException)
            {
                // The row depends on the parameters of a generic method or class, or a client lacks what the actors depend on.
            }
        }

        return rows;
    }

    /// <summary>Instantiations are slow to read, and most programs need none.</summary>
    private IEnumerable<Type> Named(string name) => _declared.Value[name].Any(type => type.ContainsGenericParameters)
        ? _declared.Value[name].Concat(_instantiated.Value[name])
        : _declared.Value[name];
}
