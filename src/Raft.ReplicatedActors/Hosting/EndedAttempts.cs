using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Slots;
using Raft.ReplicatedActors.Workers;

namespace Raft.ReplicatedActors.Hosting;

/// <summary>Tells the groups within which commands the previous process of this node ended.</summary>
/// <param name="actors">The actors.</param>
/// <param name="clientOf">Returns the client of a group.</param>
/// <param name="isPlaced">Whether groups can have been added.</param>
/// <param name="log">The log of replicated actors.</param>
internal sealed class EndedAttempts(NamedActors actors, Func<int, IRaftClient> clientOf, bool isPlaced, ILogger log)
{
    /// <summary>Opens the marker at once, and reports what it has as soon as the groups have leaders.</summary>
    public async Task ReportAsync(RaftSettings settings)
    {
        if (settings.ApplyMarkerFolder.Length == 0) return;
        try
        {
            var left = actors.Runner.Marker.Open(settings.ApplyMarkerFolder, $"{actors.Name}.{settings.NodeId}");
            await actors.Count.Known.ConfigureAwait(false);
            var groups = isPlaced ? ActorSlots.MaxGroups : actors.Count.Value;
            await Task.WhenAll(left.Where(one => (uint)one.Group < groups).Select(ReportAsync)).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            ActorLog.NoMarker(log, settings.ApplyMarkerFolder, e.Message);
        }
    }

    private async Task ReportAsync(LeftAttempt attempt)
    {
        var command = actors.Catalog.NewCommand();
        command.Ended = ActorKey.Bytes(attempt.Id);
        while (true)
        {
            try
            {
                await clientOf(attempt.Group).ProposeAsync(command.ToByteArray(), CancellationToken.None).ConfigureAwait(false);
                File.Delete(attempt.Path);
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
