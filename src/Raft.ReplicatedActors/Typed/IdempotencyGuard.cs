using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Raft.ReplicatedActors.Typed;

/// <summary>
/// Wraps an object that was given an idempotency key although it is not a reference. If it is a test's fake, the key is ignored.
/// If it sends a command, it is a decorator that would lose the key, so that command is refused.
/// </summary>
[SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from it at run time.")]
[SuppressMessage("Performance", "CA1812", Justification = "DispatchProxy creates it.")]
internal class IdempotencyGuard : DispatchProxy
{
    /// <summary>The object within whose method the calling code runs.</summary>
    private static readonly AsyncLocal<object?> Called = new();

    private object _guarded = null!;

    /// <exception cref="ActorDefinitionException">It can't be a fake behind an interface.</exception>
    public static TActor Around<TActor>(TActor actor)
    {
        if (actor is null || !typeof(TActor).IsInterface || RunningHandler.Current is not null) throw Refusal(actor);
        var guard = Create<TActor, IdempotencyGuard>();
        ((IdempotencyGuard)(object)guard!)._guarded = Behind(actor)!;
        return guard;
    }

    /// <summary>A command is about to be sent.</summary>
    /// <exception cref="ActorDefinitionException">It comes through a decorator that was given a key.</exception>
    public static void RequireNoDroppedKey()
    {
        if (Called.Value is { } decorator) throw Refusal(decorator);
    }

    /// <summary>Returns the object behind a guard, or else the object itself.</summary>
    public static object? Behind(object? actor) => actor is IdempotencyGuard guard ? guard._guarded : actor;

    public override bool Equals(object? obj) => _guarded.Equals(Behind(obj));

    public override int GetHashCode() => _guarded.GetHashCode();

    public override string? ToString() => _guarded.ToString();

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        var outer = Called.Value;
        Called.Value = _guarded;
        try
        {
            return targetMethod!.Invoke(_guarded, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
        }
        finally
        {
            Called.Value = outer;
        }
    }

    private static ActorDefinitionException Refusal(object? actor) => new(
        $"{actor?.GetType().Name ?? "Null"} is not a reference, and can't have an idempotency key: pass the result of Get.");
}
