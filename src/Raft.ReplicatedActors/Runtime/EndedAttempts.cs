using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Workers;

namespace Raft.ReplicatedActors.Runtime;

/// <summary>Tells the groups within which commands the previous process of this node ended.</summary>
/// <param name="actors">The actors.</param>
/// <param name="process">This process.</param>
/// <param name="groups">Their groups.</param>
internal sealed class EndedAttempts(NamedActors actors, IActorEnvironment process, IActorGroups groups)
{
    /// <summary>Reports each attempt as soon as its group has a leader.</summary>
    public async Task ReportAsync(IReadOnlyList<LeftAttempt> left)
    {
        await process.WaitAsync(actors.Count.Known).ConfigureAwait(false);
        await Task.WhenAll(left.Where(one => (uint)one.Group < groups.Limit).Select(ReportAsync)).ConfigureAwait(false);
    }

    private async Task ReportAsync(LeftAttempt attempt)
    {
        var command = actors.Catalog.NewCommand();
        command.Ended = ActorKey.Bytes(attempt.Id);
        while (true)
        {
            try
            {
                await groups.ClientOf(attempt.Group).ProposeAsync(command.ToByteArray()).ConfigureAwait(false);
                attempt.Delete();
                return;
            }
            catch (RaftClientException e) when (e is RaftUnavailableException or OutcomeUnknownException)
            {
                // The client has waited for a leader, so no pause is needed.
            }
            catch (RaftClientException)
            {
                // The group takes no commands now. The file stays for the next start.
                return;
            }
        }
    }
}
