using System.Collections.Concurrent;
using System.IO.Hashing;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.Kinds;

namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>A class of workflows, and how its objects are created. Thread-safe.</summary>
internal sealed class WorkflowClass
{
    private static readonly ConcurrentDictionary<Type, WorkflowClass> Known = new();

    private readonly Type _type;
    private readonly ObjectFactory _create;
    private readonly bool _needsServices;

    private WorkflowClass(Type type)
    {
        var constructors = type.IsAbstract ? [] : type.GetConstructors();
        if (constructors.Length != 1 && !constructors.Any(one => one.IsDefined(typeof(ActivatorUtilitiesConstructorAttribute))))
            throw new ActorDefinitionException(
                $"{type.Name} can't be created: it must not be abstract, and needs one public constructor, or one that is marked "
                + "with [ActivatorUtilitiesConstructor].");
        (_type, _needsServices) = (type, constructors.Any(one => one.GetParameters().Length > 0));

        // The factory of ActivatorUtilities demands a provider, even if it takes nothing from it.
        var plain = _needsServices ? null : ConstructorInvoker.Create(constructors[0]);
        _create = plain is null ? ActivatorUtilities.CreateFactory(type, []) : (_, _) => plain.Invoke();
        while (type.BaseType != typeof(Workflow)) type = type.BaseType!;
        StoredTypes = type.GenericTypeArguments;
    }

    /// <summary>The types of its input and its result.</summary>
    public IReadOnlyList<Type> StoredTypes { get; }

    /// <exception cref="ActorDefinitionException">The class can't be used.</exception>
    public static WorkflowClass Of(Type type) => Known.GetOrAdd(type, static unknown => new WorkflowClass(unknown));

    /// <summary>Returns a hash of the program's own assembly, and of those with its actors and workflows.</summary>
    public static uint BuildOf(IEnumerable<ActorKind> kinds) => kinds.Select(kind => kind.Actor.Assembly)
        .Append(Assembly.GetEntryAssembly()).OfType<Assembly>().Distinct()
        .Aggregate(0u, (hash, assembly) => hash ^ XxHash32.HashToUInt32(assembly.ManifestModule.ModuleVersionId.ToByteArray()));

    /// <summary>Returns the scope for the services of an object; null if it needs none.</summary>
    public AsyncServiceScope? NewScope(IServiceProvider? services) => _needsServices
        ? services?.CreateAsyncScope()
            ?? throw new ActorDefinitionException($"The constructor of {_type.Name} needs services, and there are none here.")
        : null;

    /// <summary>Runs the constructor, which may throw anything.</summary>
    public Workflow Create(AsyncServiceScope? scope) => (Workflow)_create(scope?.ServiceProvider!, arguments: null);

    /// <summary>Creates an object, so that a missing service is noticed at the start.</summary>
    /// <exception cref="ActorDefinitionException">One is missing.</exception>
    public void Try(IServiceProvider services)
    {
        var scope = NewScope(services);
        try
        {
            Create(scope);
        }
        catch (InvalidOperationException e)
        {
            throw new ActorDefinitionException($"{_type.Name} can't be created: {e.Message}");
        }
        finally
        {
            _ = scope?.DisposeAsync().AsTask();
        }
    }
}
