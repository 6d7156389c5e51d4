using Raft.Actors.Dispatching;
using Raft.Actors.Protocol;

namespace Raft.Actors.Clients;

/// <summary>
/// Marks the requests whose callers must go on although the application keeps the thread pool busy, as the renewal of a lease
/// must. All other callers continue in the pool.
/// </summary>
internal static class UrgentRequests
{
    private static readonly AsyncLocal<bool> AreUrgent = new();

    /// <summary>Makes the requests of some work urgent.</summary>
    public static async Task<T> RunAsync<T>(Func<Task<T>> work)
    {
        AreUrgent.Value = true;
        return await work().ConfigureAwait(false);
    }

    /// <summary>Returns the task that the caller of a request awaits. The request has not been submitted yet.</summary>
    public static Task<ClientReply> ReplyTo(ClientRequest request)
    {
        if (!AreUrgent.Value) return request.Reply;
        var reply = new TaskCompletionSource<ClientReply>();
        request.OnEnded = () => SpareThreads.Queue(_ => reply.TrySetFromTask(request.Reply), state: null);
        return reply.Task;
    }
}
