using Raft.Actors.StateMachines;

namespace Raft.ReplicatedActors;

/// <summary>
/// The function of an <see cref="ActorContext.Once{T}(string, Func{Task{T}})"/> to which the calling code belongs. A later run of
/// the handler skips that function, so it must do nothing on which the rest of the run depends.
/// </summary>
/// <param name="Handler">The handler.</param>
/// <param name="Source">Its ids and random numbers; null for those of the handler.</param>
internal sealed record OnceScope(IHandlerScope Handler, CommandContext? Source)
{
    private static readonly AsyncLocal<OnceScope?> Flowing = new();

    /// <summary>Returns the function in which a handler's code is; null if it is in none.</summary>
    public static OnceScope? Of(IHandlerScope? handler) =>
        handler is { UsesOnce: true } && Flowing.Value is { } scope && scope.Handler == handler ? scope : null;

    /// <exception cref="ActorDefinitionException">The code is in such a function.</exception>
    public static void Refuse(IHandlerScope? handler, string what)
    {
        if (Of(handler) is not null)
            throw new ActorDefinitionException(
                $"{handler!.ActorClass.Name}.{handler.Signature} {what} inside Context.Once, whose function a later run skips: "
                + "do that before or after it, and pass values in and out.");
    }

    public async Task<T> RunAsync<T>(Func<Task<T>> function)
    {
        (Handler.UsesOnce, Flowing.Value) = (true, this);
        return await function().ConfigureAwait(true);
    }
}
