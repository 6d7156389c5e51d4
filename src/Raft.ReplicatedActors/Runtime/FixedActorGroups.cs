using Raft.Actors.Clients;
using Raft.Actors.Delivery;
using Raft.Actors.Placement;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Slots;

namespace Raft.ReplicatedActors.Runtime;

/// <summary>The groups of actors whose slots never move, with a replica of each in every process. Thread-safe.</summary>
/// <param name="actors">The actors.</param>
/// <param name="process">The process.</param>
/// <param name="set">The groups.</param>
internal sealed class FixedActorGroups(NamedActors actors, IActorEnvironment process, IFixedSet set) : IActorGroups
{
    private readonly GroupCountGuard _guard = new(actors, process, set);

    public IHostedSet Set => set;

    public SlotRoutes Routes { get; } = new();

    public int Limit => actors.Count.Value;

    public ActorSlots Slots =>
        throw new InvalidOperationException("Slots move only between placed groups: set Placement in the options of Raft.");

    /// <summary>A group redirects to a further one only if placement was turned off after a split.</summary>
    public IRaftClient ClientOf(int group) =>
        group < Limit ? set.ClientOf(group) : throw new RequestRefusedException(Redirects.Sentence);

    public ActorHost Complete(ActorHost host) => host with { CountUnchecked = _guard.CountUnchecked };

    public Task<bool> BeganWithSeveralAsync(CancellationToken cancellationToken) =>
        new GroupCountPoll(set.Settings.NodeId, set.FindVotersAsync, process.AskProcessesAsync)
            .HasFurtherGroupsAsync(cancellationToken);

    /// <summary>The first group's data may reveal further groups.</summary>
    public async Task CheckOwnDataAsync()
    {
        for (var done = 0; done < Limit;) await _guard.RequireAsync(done = Limit).ConfigureAwait(false);
    }

    public void Start(Func<int, DeliverEffects> effectsOf) => process.Run(async () =>
    {
        await process.WaitAsync(actors.Count.Known).ConfigureAwait(false);
        foreach (var group in Enumerable.Range(0, Limit)) process.Run(() => set.DeliverAsync(group, effectsOf(group)));
    });
}
