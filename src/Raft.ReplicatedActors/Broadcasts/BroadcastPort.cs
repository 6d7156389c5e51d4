using System.Reflection;
using Raft.Actors.Clients;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Requests;

namespace Raft.ReplicatedActors.Broadcasts;

/// <summary>
/// The way of a program's messages and watches to the hub: through the outgoing filters of its process, and the incoming ones of
/// a node. Thread-safe.
/// </summary>
/// <param name="hub">The process's hub.</param>
/// <param name="codec">The program's codec.</param>
/// <param name="filters">The process's filters.</param>
internal sealed class BroadcastPort(BroadcastHub hub, IRaftCodec codec, ActorFilters filters)
{
    private static readonly MethodInfo Sending = typeof(IBroadcast<>).GetMethod(nameof(IBroadcast<>.SendAsync))!;
    private static readonly MethodInfo Watching = typeof(IBroadcast<>).GetMethod(nameof(IBroadcast<>.WatchAsync))!;

    public BroadcastHub Hub => hub;

    public IRaftCodec Codec => codec;

    /// <summary>Waits for a task that would continue in the thread pool, which a simulation must stay out of.</summary>
    public Func<Task, Task> WaitAsync { get; init; } = static task => task;

    /// <summary>Gets the exception of an incoming filter, and what it was asked.</summary>
    public Action<Exception, string> OnFailure { get; init; } = static (_, _) => { };

    /// <summary>Sends a message, or without one asks whether the caller may watch.</summary>
    public Task PassAsync(string key, BroadcastMessage? message, CancellationToken cancellationToken)
    {
        var ask = new BroadcastAsk { Key = key, Message = message };
        return filters.IsEmpty
            ? AskAsync(ask, cancellationToken)
            : filters.OutgoingAsync(Describe(ask), () => AskAsync(ask, cancellationToken), isInHandler: false);
    }

    /// <summary>Runs the incoming filters for a client, away from the hub, which they must not hold up.</summary>
    public async Task<BroadcastAnswer> CheckForClientAsync(BroadcastAsk ask)
    {
        if (filters.IsEmpty) return new BroadcastAnswer();
        await Task.Yield();
        return await CheckAsync(ask).ConfigureAwait(false);
    }

    private static ActorMessage Describe(BroadcastAsk ask)
    {
        var (type, name) = BroadcastKey.Parse(ask.Key);
        return new(typeof(IBroadcast<>), name, new BroadcastRequest(type)) { Method = ask.Message is null ? Watching : Sending };
    }

    private async Task<bool> AskAsync(BroadcastAsk ask, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (hub.IsStopped) throw BroadcastHub.Stopped();
        if (hub.IsClient || !filters.IsEmpty)
        {
            ask.Request = RequestContext.Capture();
            var asked = hub.IsClient ? hub.AskAsync(ask) : CheckAsync(ask);
            var answer = await asked.WaitAsync(cancellationToken).ConfigureAwait(false);
            if (answer.HasRefused) throw new ActorRefusedException(answer.Refused);
            if (answer.HasFailed) throw new ActorFailedException(answer.Failed);
            if (answer.HasOverloaded) throw new OverloadedException(answer.Overloaded);
        }

        if (!hub.IsClient && ask.Message is { } message) hub.Send(message);
        return true;
    }

    /// <summary>The message leaves after the filters, so one that throws after <c>proceed</c> stops it too.</summary>
    private async Task<BroadcastAnswer> CheckAsync(BroadcastAsk ask)
    {
        try
        {
            RequestContext.Exchange(RequestValues.Parse(ask.Request));
            await filters.IncomingAsync(Describe(ask), static () => Task.FromResult(true)).ConfigureAwait(false);
            return new BroadcastAnswer();
        }
        catch (ActorRefusedException refused)
        {
            return new BroadcastAnswer { Refused = ErrorTexts.Shortened(refused.Message) };
        }
        catch (Exception e)
        {
            // The user's code may throw anything.
            OnFailure(e, $"a broadcast of {BroadcastKey.Parse(ask.Key).Type}");
            return new BroadcastAnswer
            {
                Failed = $"A filter of the broadcast failed ({e.GetType().Name}). The log of the node has the exception.",
            };
        }
    }
}
