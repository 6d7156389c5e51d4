using Akka.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Configuration;

namespace Raft.Actors.Compatibility;

/// <summary>
/// What this assembly must do for programs of release 0.1. The rest is in the assembly Raft.Akka, where programs of later
/// releases don't see it: some of its names would be ambiguous for them.
/// </summary>
internal static class Former
{
    /// <summary>The id of the warning about an obsolete name.</summary>
    public const string Warning = "RAFT100";

    /// <summary>The former name of <c>raft.allow-in-memory-journal</c>.</summary>
    public const string VolatileKey = "raft.volatile";

    /// <exception cref="RaftConfigurationException">The key is neither on nor off.</exception>
    public static bool IsVolatile(Config config) => config.HasPath(VolatileKey) && new SettingsReader(config).Flag(VolatileKey);

    /// <summary>Registers the services of Raft.Akka, if the program has that assembly.</summary>
    public static IServiceCollection AddFormerServices(this IServiceCollection services)
    {
        Type.GetType("Raft.Actors.Hosting.FormerServices, Raft.Akka")?.GetMethod("Add")!.Invoke(null, [services]);
        return services;
    }

    /// <summary>Two default methods call each other, and would overflow the stack of a class that has neither.</summary>
    /// <exception cref="NotSupportedException">The class implements no overload of the method.</exception>
    public static T Implementing<T>(T instance, string method)
        where T : class
    {
        var (type, declared) = (instance.GetType(), typeof(T));
        var methods = declared.GetInterfaces().Append(declared).Select(type.GetInterfaceMap)
            .SelectMany(map => map.InterfaceMethods.Zip(map.TargetMethods));
        return methods.Any(pair => pair.First.Name == method && pair.Second.DeclaringType != pair.First.DeclaringType)
            ? instance
            : throw new NotSupportedException($"{type.Name} must implement {declared.Name}.{method}.");
    }
}
