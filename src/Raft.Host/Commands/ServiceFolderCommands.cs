using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.Signing;
using Raft.Actors.Sqlite;
using Raft.Host.Client;
using Raft.Host.Hosting;
using Raft.Host.Rendering;

namespace Raft.Host.Commands;

/// <summary><c>raft restore</c> and <c>raft recover</c> for the folder of a service, without its code.</summary>
internal static class ServiceFolderCommands
{
    /// <summary>Writes a backup to the folder of a new cluster's first node.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    /// <exception cref="InvalidDataException">The stream is not a backup, or it is damaged or incomplete.</exception>
    public static async Task RestoreAsync(
        Stream backup, RestoreRequest request, INodeKeys? keys, TextWriter output, CancellationToken cancellationToken)
    {
        using var target = new RestoreFolder(request.Folder);
        var (self, others) = (request.Members[0], request.Members[1..]);
        ClusterId cluster;
        try
        {
            await using var node = await RaftOfflineNode
                .OpenAsync("raft", self.Value, akka => akka.WithSqliteJournal(target.Unfinished), cancellationToken);
            (node.Keys, node.TrustsBackup) = (keys, request.IsTrusted);
            string[] members = [.. request.Members.Select(member => member.Value)];
            cluster = await node.RestoreAsync(backup, members, request.Group, cancellationToken);
        }
        catch (Exception e) when (e is ArgumentException or RaftConfigurationException)
        {
            throw new CommandFailedException($"nothing was restored: {e.Message}");
        }

        target.Finish();
        RecoverText.WriteServiceDone(output, $"{self} is the only voter of cluster {cluster} in all groups.", self, others);
    }

    /// <summary>Shows what a folder has, and makes its node continue all groups if the request names members.</summary>
    public static async Task RecoverAsync(RecoverRequest request, TextWriter output, CancellationToken cancellationToken)
    {
        try
        {
            await using var folder = await ServiceFolder.OpenAsync(request.Folder, cancellationToken);
            var groups = await folder.ReadAsync(verifier: null, cancellationToken);
            RecoverText.WriteGroups(output, folder.Node, groups);
            NodeStatus[] usable = [.. groups.Select(group => group.Status).OfType<NodeStatus>()];
            if (usable.Length == 0) throw new CommandFailedException("nothing was changed: no group can continue from here.");
            if (request.Members.Count == 0)
            {
                RecoverText.WriteSteps(output, usable[0], request.Folder);
                return;
            }

            var others = await request.ConfirmAsync(usable, output, cancellationToken);
            var cluster = folder.RequestRecovery(usable, others);
            RecoverText.WriteServiceDone(
                output, $"At its next start, {folder.Node} becomes the only voter of cluster {cluster}.", folder.Node, others);
        }
        catch (Exception e) when (e is RaftConfigurationException or IOException or UnauthorizedAccessException)
        {
            throw new CommandFailedException($"the recovery was not requested: {e.Message}");
        }
    }
}
