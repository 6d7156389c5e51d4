using System.Reflection;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>Which hooks a class of actors overrides, and which of its methods never wait.</summary>
/// <param name="actor">The class; or an interface, which has neither.</param>
internal sealed class ActorHooks(Type actor)
{
    private const string Activate = "OnActivateAsync";

    private readonly IReadOnlyList<string> _synchronous = actor.Assembly.GetCustomAttributes<ActorClassAttribute>()
        .FirstOrDefault(one => one.Actor == Open(actor))?.Synchronous ?? [];

    private readonly string[] _setters = [.. actor.Assembly.GetCustomAttributes<ActorSetterAttribute>()
        .Where(one => one.Actor == Open(actor)).Select(one => one.Handler)];

    public bool HasActivation { get; } = Overrides(actor, Activate, typeof(CancellationToken));

    public bool HasDeactivation { get; } = Overrides(actor, "OnDeactivateAsync");

    public bool MayWaitInActivation => HasActivation && !NeverWaits(Activate);

    /// <summary>The names of the interfaces whose methods the handlers with <see cref="IsRelay"/> await.</summary>
    public IEnumerable<string> AwaitedByRelays => actor.Assembly.GetCustomAttributes<ActorRelayAttribute>()
        .Where(one => one.Actor == Open(actor)).SelectMany(one => one.Awaited);

    /// <summary>Whether the source generator has seen that the task of a method has always ended when it returns.</summary>
    public bool NeverWaits(string method) => _synchronous.Contains(method);

    /// <summary>Whether the source generator has seen that a handler awaits nothing but calls of actors.</summary>
    public bool IsRelay(string handler) =>
        actor.Assembly.GetCustomAttributes<ActorRelayAttribute>().Any(one => one.Actor == Open(actor) && one.Handler == handler);

    /// <summary>Returns what the source generator has found wrong with a handler, as a sentence; null for nothing.</summary>
    public string? MistakeIn(string handler) => actor.Assembly.GetCustomAttributes<ActorMistakeAttribute>()
        .FirstOrDefault(one => one.Actor == Open(actor) && one.Handler == handler)?.Message;

    /// <summary>Whether the source generator has seen that a handler always assigns a member of a new actor's state.</summary>
    public bool IsSetter(string handler) => _setters.Contains(handler);

    private static Type Open(Type actor) => actor.IsGenericType ? actor.GetGenericTypeDefinition() : actor;

    /// <summary>A class from before the hooks may have a method of its own with such a name.</summary>
    private static bool Overrides(Type actor, string hook, params Type[] parameters) =>
        actor.GetMethod(hook, BindingFlags.Instance | BindingFlags.NonPublic, parameters) is { } method
        && method.DeclaringType != typeof(ReplicatedActor) && method.GetBaseDefinition().DeclaringType == typeof(ReplicatedActor);
}
