namespace Raft.ReplicatedActors.Kinds;

/// <summary>Runs the application's filters around a call. Thread-safe.</summary>
/// <param name="find">Returns the filters. It is called at the first call, because a filter may depend on the client.</param>
/// <param name="actors">Returns the client for the filters' own calls.</param>
internal sealed class ActorFilters(Func<IEnumerable<IActorFilter>> find, Func<IActorClient> actors)
{
    private readonly Lazy<IActorFilter[]> _filters = new(() => [.. find()], LazyThreadSafetyMode.PublicationOnly);

    public static ActorFilters None { get; } = new(() => [], () => null!);

    /// <summary>Never throws. If a filter can't be created, each call fails instead of passing unfiltered.</summary>
    public bool IsEmpty =>
        _filters.IsValueCreated ? _filters.Value.Length == 0 : UserCode.OrDefault(() => _filters.Value.Length == 0);

    public Task<T> OutgoingAsync<T>(ActorMessage message, Func<Task<T>> send, bool isInHandler) =>
        RunAsync(0, (filter, proceed) => filter.OnOutgoingAsync(Complete(message), proceed), send, keepsContext: isInHandler);

    /// <summary>The filters and the handler stay in the synchronization context in which the handler is to run.</summary>
    public Task<T> IncomingAsync<T>(ActorMessage message, Func<Task<T>> handle) =>
        RunAsync(0, (filter, proceed) => filter.OnIncomingAsync(Complete(message), proceed), handle, keepsContext: true);

    private ActorMessage Complete(ActorMessage message) => message with { Actors = actors() };

    private async Task<T> RunAsync<T>(int at, Func<IActorFilter, Func<Task>, Task> run, Func<Task<T>> call, bool keepsContext)
    {
        if (at == _filters.Value.Length) return await call().ConfigureAwait(keepsContext);
        var filter = _filters.Value[at];
        Task<T>? inner = null;
        Task Proceed() =>
            inner is null ? inner = RunAsync(at + 1, run, call, keepsContext) : throw Misuse(filter, "calls proceed twice");
        try
        {
            await run(filter, Proceed).ConfigureAwait(keepsContext);
        }
        finally
        {
            // A handler that the filter has left running must end before the actor gets its next command.
            if (inner is { IsCompleted: false })
                await ((Task)inner).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing
                    | (keepsContext ? ConfigureAwaitOptions.ContinueOnCapturedContext : ConfigureAwaitOptions.None));
        }

        // Awaiting it again rethrows an exception that the filter has swallowed: half of a handler's work must not be stored.
        return await (inner ?? throw Misuse(filter, "does not call proceed")).ConfigureAwait(keepsContext);
    }

    private static ActorDefinitionException Misuse(IActorFilter filter, string how) =>
        new($"The filter {filter.GetType().Name} {how}: call it once, or throw an exception.");
}
