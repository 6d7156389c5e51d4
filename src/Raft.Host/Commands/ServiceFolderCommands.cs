using System.CommandLine;
using Akka.Hosting;
using Raft.Actors.Backups;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;
using Raft.Host.Client;
using Raft.Host.Hosting;
using Raft.Host.Rendering;
using Raft.Programs.Configuration;

namespace Raft.Host.Commands;

/// <summary><c>raft restore</c> and <c>raft recover</c> for the folder of a service, without its code.</summary>
internal static class ServiceFolderCommands
{
    /// <summary>Writes a backup to the journal of a new cluster's first node.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    /// <exception cref="InvalidDataException">The stream is not a backup, or it is damaged or incomplete.</exception>
    public static async Task RestoreAsync(
        Stream backup, RestoreRequest request, Variables variables, InvocationConfiguration console,
        CancellationToken cancellationToken)
    {
        var (self, others) = (request.Members[0], request.Members[1..]);
        var (store, keys) = (JournalEnvironment.OfService(variables), OfflineFolder.KeysOf(self, variables));
        var name = variables.Parse("RAFT_JOURNAL_CLUSTER", text => ClusterId.Parse(text).Value) ?? "";
        var id = NewCluster.ConfiguredId(variables) ?? "";
        var names = $"raft {{ journal-cluster = {HoconText.Quoted(name)}, cluster-id = {HoconText.Quoted(id)} }}";
        using var target = new RestoreFolder(request.Folder);
        void Configure(AkkaConfigurationBuilder akka) => store.AddTo(
            akka.AddHocon(names, HoconAddMode.Prepend), target.Unfinished);
        var old = new OldJournals(store, request.Members, console.Output);
        ClusterId cluster;
        try
        {
            await using var node = await RaftOfflineNode.OpenAsync("raft", self.Value, Configure, cancellationToken);
            (node.Keys, node.TrustsBackup) = (keys, request.IsTrusted);
            (node.IndexFloor, node.TermFloor) = request.Floor;
            node.BeforeRestore = (groups, successor) => old.SetAside(groups, kept: null, successor);
            string[] members = [.. request.Members.Select(member => member.Value)];
            cluster = await new Progress(console.Error).GetAsync(
                "Verifying the backup, then writing the journal",
                () => node.RestoreAsync(backup, members, request.Group, cancellationToken),
                backup);
            if (node.Warning is { } warning) Terminal.WriteLine(console.Error, warning, Tone.Warning);
        }
        catch (Exception e) when (e is ArgumentException or RaftConfigurationException or UnusableJournalException)
        {
            throw new CommandFailedException($"nothing was restored: {e.Message}");
        }

        target.Finish();
        old.WriteDone($"{self} is the only voter of cluster {cluster} in all groups.", self, others, former: []);
    }

    /// <summary>Shows what a folder has, and makes its node continue all groups if the request names members.</summary>
    public static async Task RecoverAsync(
        RecoverRequest request, Variables variables, InvocationConfiguration console, CancellationToken cancellationToken)
    {
        var (output, progress) = (console.Output, new Progress(console.Error));
        try
        {
            var store = JournalEnvironment.OfService(variables, request.Folder);
            await using var folder = await progress.GetAsync(
                "Opening the journal", () => ServiceFolder.OpenAsync(request.Folder, store, cancellationToken));
            var groups = await progress.GetAsync("Reading the groups", () => folder.ReadAsync(null, cancellationToken));
            RecoverText.WriteGroups(output, folder.Node, groups);
            NodeStatus[] usable = [.. groups.Select(group => group.Status).OfType<NodeStatus>()];
            if (usable.Length == 0) throw new CommandFailedException("nothing was changed: no group can continue from here.");
            var wanted = NewCluster.Plan(others: [], request.Floor, variables, usable) with { Abandoned = request.Abandoned };
            var loss = await progress.GetAsync(
                "Looking for missing groups", () => folder.WhyIncompleteAsync(wanted).WaitAsync(cancellationToken));
            if (request.Members.Count == 0)
            {
                if (loss is null) RecoverText.WriteSteps(output, usable[0], request.Folder);
                else Terminal.WriteLine(output, $"Nothing was changed. {loss}.", Tone.Warning);
                return;
            }

            if (loss is not null) throw new CommandFailedException($"nothing was changed: {loss}.");
            NewCluster.WarnIfAhead(console.Error, request.Floor, usable);
            var others = await request.ConfirmAsync(usable, output, cancellationToken);
            var recovery = folder.PlanRecovery(usable, wanted with { Others = others });
            var old = new OldJournals(store, request.Members, output);
            old.SetAside(folder.JournalsOf(usable), kept: folder.Node, recovery.Cluster);
            folder.Request(recovery);
            old.WriteDone(
                $"If it starts within an hour, {folder.Node} becomes the only voter of cluster {recovery.Cluster}. Each group "
                    + "appends a random number to that id.",
                folder.Node,
                others,
                usable.SelectMany(group => group.Members).Select(member => member.NodeId));
        }
        catch (Exception e) when (e is RaftConfigurationException or UnusableJournalException or IOException
            or UnauthorizedAccessException)
        {
            throw new CommandFailedException($"the recovery was not requested: {e.Message}");
        }
    }

    /// <summary>The journals of the old cluster. They are set aside first, so that there are never two clusters.</summary>
    private sealed class OldJournals(IServiceJournals store, IReadOnlyList<NodeId> members, TextWriter output)
    {
        private IReadOnlyList<GroupJournal> _groups = [];
        private IReadOnlyList<NodeId> _setAside = [];
        private ClusterId _successor;

        public void SetAside(IReadOnlyList<GroupJournal> groups, NodeId? kept, ClusterId successor)
        {
            (_groups, _successor, _setAside) = (groups, successor, store.SetAside(groups, members, kept, successor));
            if (_setAside.Count > 0) RecoverText.WriteSetAside(output, _setAside, successor);
        }

        public void WriteDone(string result, NodeId node, NodeId[] others, IEnumerable<NodeId> former)
        {
            NodeId[] elsewhere = [.. others.Union(former).Except([node, .. _setAside])];
            var statement = elsewhere.Length == 0 ? null : store.SetAsideStatement(_groups, elsewhere, _successor);
            RecoverText.WriteServiceDone(output, result, node, others, elsewhere, statement);
            RecoverText.WriteSetting(output, "RaftOptions.ClusterId", _successor);
        }
    }
}
