using Akka.Actor;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Clusters;

/// <summary>The client by which a <see cref="Caller"/> reaches a group. It has one request in flight at a time.</summary>
internal sealed class SimulatedClient(SimulatedGroup group, int client, int number)
    : ClientMachine(group, $"c{client + 1}", number, firstContact: client)
{
    private Operation? _operation;
    private ClientRequest? _request;

    public int Index { get; } = client;

    /// <summary>Whether a request is in flight.</summary>
    public bool IsWaiting => _operation is not null;

    protected override ClientSettings Settings => (Group.Workload as IDecidingWorkload)?.SettingsOf(Index) ?? base.Settings;

    public Operation Invoke(Request request)
    {
        _request = new ClientRequest(
            request.Kind == RequestType.Command ? RequestKind.Command : RequestKind.Query, request.Payload)
        {
            Consistency = ConsistencyOf(request.Kind, Group.Settings.AreLeaseReadsOn),
            Key = request.Key,
        };
        _operation = Group.Observer.OnInvoked(this, request);
        Process!.Root.Tell(_request, ActorRefs.NoSender);
        return _operation;
    }

    /// <summary>Without leases, a lease query is sent as a linearizable query.</summary>
    public static ReadConsistency ConsistencyOf(RequestType type, bool hasLeases) => type switch
    {
        RequestType.StaleQuery => ReadConsistency.Stale,
        RequestType.FollowerQuery => ReadConsistency.Follower,
        RequestType.LeaseQuery when hasLeases => ReadConsistency.Lease,
        _ => ReadConsistency.Linearizable,
    };

    /// <inheritdoc/>
    public override void Observe()
    {
        if (_operation is not { } operation || _request is not { IsDone: true } request) return;
        (_operation, _request) = (null, null);
        var reply = request.Reply;
        if (reply.IsCompletedSuccessfully)
        {
            var (result, index) = reply.Result switch
            {
                CommandApplied applied => (applied.Result, applied.Index),
                var other => (((QueryAnswered)other).Result, ((QueryAnswered)other).AppliedIndex),
            };
            Group.Observer.OnReturned(operation, OperationOutcome.Done, result, index);
        }
        else
        {
            // Above the quota this is the right answer until somebody deletes, which a seldom used group may never see.
            if (reply.Exception!.InnerException is NoSpaceException) Group.Observer.Served.OnDone(operation);
            var outcome = reply.Exception.InnerException is OutcomeUnknownException
                ? OperationOutcome.Unknown
                : OperationOutcome.NotDone;
            Group.Observer.OnReturned(operation, outcome, default, LogIndex.Zero);
        }

        Group.World.Callers[Index].OnReturned(isDone: reply.IsCompletedSuccessfully);
    }
}
