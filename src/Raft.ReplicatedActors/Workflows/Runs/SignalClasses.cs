using System.Collections.Concurrent;
using Raft.ReplicatedActors.Kinds;

namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>Finds the class of a stored signal in this build. Thread-safe.</summary>
internal static class SignalClasses
{
    /// <summary>Only names that have a class are kept, so senders can't fill it.</summary>
    private static readonly ConcurrentDictionary<(ActorKind Kind, string Name), Type> Known = new();

    /// <summary>A signal is stored without its namespace, so of several classes the one nearest to the workflow counts.</summary>
    /// <returns>Null if there is none.</returns>
    public static Type? Find(ActorCatalog catalog, ActorKind kind, string name)
    {
        if (Known.TryGetValue((kind, name), out var known)) return known;
        var assemblies = catalog.Kinds.Select(one => one.Actor.Assembly).ToList();
        for (var type = kind.Actor.BaseType; type is not null; type = type.BaseType) assemblies.Add(type.Assembly);
        var found = ProgramTypes.WithLocalName(name, assemblies)
            .MaxBy(type => type.FullName.AsSpan().CommonPrefixLength(kind.Actor.FullName.AsSpan()))
            ?? (name.All(char.IsLetterOrDigit) ? Type.GetType($"System.{name}") : null);
        return found is null ? null : Known[(kind, name)] = found;
    }

    /// <summary>Whether no code of the build can receive such a signal. For generic ones and arrays, that is not known.</summary>
    public static bool IsGone(ActorCatalog catalog, ActorKind kind, string name) =>
        !name.AsSpan().ContainsAny('<', '[') && Find(catalog, kind, name) is null;

    public static string Lacking(string name) =>
        $"This build has no class for its unread signal {name}: give a renamed one [StoredName(\"{name}\")].";
}
