using System.Collections;
using System.Reflection;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Activations.Handlers;

/// <summary>
/// Decides what stays of an actor's object after a command has thrown, whether it has refused or failed. Its scoped services may
/// hold the command's changes, so they are replaced. Its <c>[NotStored]</c> fields stay, unless they may mirror a change to the
/// state or hold such a service.
/// </summary>
/// <param name="Next">The object for the next command; null for none.</param>
/// <param name="Reset">Which fields begin anew and why, as a sentence; null if none does.</param>
internal readonly record struct Rollback(ActorInstance? Next, string? Reset)
{
    /// <summary>Runs the program's codec and constructor, and never throws.</summary>
    public static Rollback Of(HandlerJob job, ActorInstance instance)
    {
        var factory = job.Kind.Factory;
        var isActivated = instance.IsActivated || !factory.Hooks.HasActivation;
        if (instance.Actor.Unreadable is not null || !(isActivated || instance.HasRunActivation || instance.IsSuccessor))
            return default;
        try
        {
            instance.Actor.RequireUnchangedFields?.Invoke();
            var refersToState = factory.RefersToState(instance.Actor, job.Host.Services);
            var aliases = Array.FindAll(factory.NotStored, one => refersToState && factory.Aliases.Exist([one], instance.Actor));
            if ((refersToState || factory.NotStored.Length > 0) && HasChangedState(job, instance.Actor))
                return new(Next: null, Sentence(job, factory.NotStored, "the command had changed the state"));
            if (job.Before is not null && isActivated && !factory.HasOwnServices(job.Host.Services))
                return new(instance, Reset: null);
            var kept = instance.Inherited ?? [.. factory.NotStored.Except(factory.LikelyAliases).Except(aliases)
                .Select(field => (field, Value: field.GetValue(instance.Actor)))
                .Where(one => one.Value is null || IsData(one.Value.GetType()))];
            var lost = factory.NotStored.Except(kept.Select(one => one.Field)).ToArray();
            var next = kept.Count > 0 ? factory.Create(job.Host.Services) : null;
            if (next is not null) (next.IsSuccessor, next.Inherited) = (true, kept);
            return new(next, Sentence(job, lost, "its object and its scoped services are replaced"));
        }
        catch (Exception)
        {
            // The user's code may throw anything. The next command then gets a new object.
            return new(Next: null, Sentence(job, factory.NotStored, "the command had made a change that can't be stored"));
        }
    }

    private static bool HasChangedState(HandlerJob job, ReplicatedActor actor) => job.Before is { } before
        ? job.HasChangedState(actor, before)
        : actor.CurrentState is not null && !IsNew(job, job.SaveState(actor).State);

    private static bool IsNew(HandlerJob job, ReadOnlyMemory<byte> state)
    {
        var blank = job.Kind.Factory.Create(job.Host.Services);
        try
        {
            return job.SaveState(blank.Actor).State.Span.SequenceEqual(state.Span);
        }
        finally
        {
            job.Scheduler.End(blank);
        }
    }

    /// <summary>Whether a value can hold no service, nor the former object.</summary>
    private static bool IsData(Type type) => IsData(type, []);

    private static bool IsData(Type type, HashSet<Type> seen) =>
        PlainTypes.IsScalar(type) || type.IsPrimitive || !seen.Add(type)
        || (type.IsArray ? IsData(type.GetElementType()!, seen)
            : !Fields.IsOfDotNet(type) ? !type.IsAbstract && !type.IsAssignableTo(typeof(IDisposable))
                && !type.IsAssignableTo(typeof(ReplicatedActor)) && Fields.Of(type).All(field => IsData(field.FieldType, seen))
            : type.IsGenericType && (type.IsValueType || (type.IsAssignableTo(typeof(IEnumerable))
                    && type.Namespace!.StartsWith("System.Collections", StringComparison.Ordinal)))
                && type.GenericTypeArguments.All(argument => IsData(argument, seen)));

    private static string? Sentence(HandlerJob job, FieldInfo[] fields, string why) => fields.Length == 0
        ? null
        : $"{job.Kind.Name} has reset {string.Join(", ", fields.Select(Fields.NameOf))} after {job.Handler.Signature} threw, "
            + $"because {why}.";
}
