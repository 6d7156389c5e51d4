using ArchUnitNET.Domain;
using ArchUnitNET.Loader;

namespace Raft.Architecture.Tests;

/// <summary>The compiled product, as ArchUnitNET reads it.</summary>
internal static class Product
{
    private static readonly string[] Assemblies =
    [
        "Raft.Actors", "Raft.Actors.AspNetCore", "Raft.Actors.Persistence", "Raft.Actors.Remote", "Raft.ReplicatedActors",
        "Raft.Actors.Lease", "Raft.Programs", "Raft.Simulation", "raft",
    ];

    public static IReadOnlyList<IType> Types { get; } = Load([.. Assemblies.Select(System.Reflection.Assembly.Load)]);

    /// <summary>The node's actor.</summary>
    public static IType Node => Types.Single(type => type.FullName == "Raft.Actors.Nodes.RaftNode");

    /// <summary>The types of some assemblies.</summary>
    public static IReadOnlyList<IType> Load(params System.Reflection.Assembly[] assemblies) =>
        [.. new ArchLoader().LoadAssemblies(assemblies).Build().Types];

    /// <summary>Whether a type is in a namespace or in one below it.</summary>
    public static bool IsIn(this IType type, string space) =>
        $"{type.Namespace.FullName}.".StartsWith($"{space}.", StringComparison.Ordinal);

    /// <summary>The methods that a type or member calls.</summary>
    public static IEnumerable<IMember> Calls(this IHasDependencies caller) =>
        caller.Dependencies.OfType<ArchUnitNET.Domain.Dependencies.MethodCallDependency>().Select(call => call.TargetMember);

    /// <summary>A method's name without its parameters.</summary>
    public static string ShortName(this IMember method) => method.Name.Split('(')[0];
}
