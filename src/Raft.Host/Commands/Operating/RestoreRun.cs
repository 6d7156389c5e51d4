using System.CommandLine;
using Raft.Actors.Archives;
using Raft.Actors.Backups;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Hosting;
using Raft.Host.Rendering;
using Raft.Programs.Configuration;

namespace Raft.Host.Commands.Operating;

/// <summary>One run of <c>raft restore</c>, from a file or from automatic backups.</summary>
internal sealed class RestoreRun(RestoreRequest request, Variables variables, InvocationConfiguration console)
{
    private readonly Progress _progress = new(console.Error);
    private Func<Exception, bool>? _isProblem;
    private NewCluster? _cluster;
    private bool _isOfService;

    private NodeId Self => request.Members[0];

    /// <exception cref="CommandFailedException">Nothing was restored.</exception>
    public async Task RunAsync(string source, CancellationToken stop)
    {
        var isAddress = BackupStores.IsAddress(source);
        if (WhyMisused(source, isAddress) is { } why) throw new CommandFailedException(why, ExitCode.BadUsage);
        if (request.Members.Length > ClusterConfiguration.MaxMembers)
            throw new CommandFailedException($"nothing was restored: name up to {ClusterConfiguration.MaxMembers} members.");
        var plan = NewCluster.Plan(request.Floor, variables, former: []) with { Others = request.Members[1..] };
        if (request.IsDrill) plan = plan with { Cluster = JournalImport.NewClusterId().AsDrill() };
        try
        {
            await (isAddress ? FromArchiveAsync(source, plan, stop) : FromFileAsync(source, plan, stop));
        }
        catch (Exception e)
        {
            if (_cluster?.Remains is { } remains) Warn(remains);
            if (e is IOException or UnauthorizedAccessException or InvalidDataException or FormatException
                || _isProblem?.Invoke(e) == true)
                throw new CommandFailedException($"nothing was restored: {e.Message}");
            throw;
        }

        if (_isOfService) await console.Output.WriteLineAsync(PlaceOfFolder(), CancellationToken.None);
        await console.Output.WriteLineAsync(
            (_isOfService ? "Only if the service sets Raft:Api:IssueTokens: a" : "A")
            + " token that was revoked after the backup is valid again. Check raft token list, and repeat raft token revoke.",
            CancellationToken.None);
    }

    private string PlaceOfFolder()
    {
        var path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(request.Folder));
        return Path.GetFileName(path) == Self.Value
            ? $"A service of UseRaft finds this folder only with Raft:Data={Path.GetDirectoryName(path)}."
            : $"A service of UseRaft finds {path} only if you move it into Raft:Data, under the name {Self}.";
    }

    private string? WhyMisused(string source, bool isAddress) =>
        !RestoreFolder.IsEmpty(request.Folder)
            ? $"{request.Folder} is not empty, and nothing was changed. Name a folder for the new cluster."
        : request.At is { } at && at > DateTimeOffset.UtcNow
            ? $"{BackupsText.Time(at)} is in the future; a time without a zone is UTC. For the newest point, leave --at out."
        : isAddress && request.Group is not null ? "--group is for a file; automatic backups restore all groups together."
        : !isAddress && (request.At is not null || request.History is not null || request.Span is not null)
            ? $"--at and --history need the address of automatic backups, and {source} is neither a folder nor a bucket."
        : null;

    private async Task FromFileAsync(string file, ClusterRecovery plan, CancellationToken stop)
    {
        await using var given = await _progress.GetAsync("Opening the backup", () => Task.FromResult(File.OpenRead(file)));
        using var target = new RestoreFolder(request.Folder);
        NodeStatus? leader;
        await using (var backup = await _progress.GetAsync("Reading", () => target.SeekableAsync(given, stop)))
        await using (var folder = Open(target, request.Group != null || BackupFormat.IsOfService(backup)))
        {
            var groups = await _progress.GetAsync("Verifying the backup", () => VerifyAsync(backup, folder, stop), backup);
            MakeRoom(folder, groups, plan);
            await _progress.ShowAsync(
                "Writing the journal", () => folder.RestoreAsync(Self, backup, groups, plan, Warn, stop), backup);
            leader = await _progress.GetAsync("Loading the state", () => BeginAsync(folder, stop));
        }

        target.Finish();
        if (request.Group is { } only)
            Warn($"Only {only} was restored. A program with further groups starts only if Raft:EmptyGroups lists them.");
        _cluster!.WriteDone(leader, former: []);
    }

    /// <summary>The file of one group does not say whose it is. Only its state shows if it is not of <c>raft node</c>.</summary>
    private static async Task<NodeStatus?> BeginAsync(OfflineFolder folder, CancellationToken stop)
    {
        try
        {
            return await folder.BeginAsync(recovery: null, stop);
        }
        catch (IOException e) when (e.InnerException is NodeDownException { Down.IsHalted: true } halted)
        {
            throw new InvalidDataException(
                "raft node can't load this backup. If it is that of one group of a service, add --group with the group's name. "
                + halted.Message,
                e);
        }
    }

    /// <summary>The log may be that of a day, so even <c>raft node</c> applies it only when it starts.</summary>
    private async Task FromArchiveAsync(string address, ClusterRecovery plan, CancellationToken stop)
    {
        var options = BackupEnvironment.ForReading(address, variables);
        var point = await _progress.GetAsync(
            "Finding the point", () => RaftArchive.FindAsync(options, request.At, request.History, stop, request.Span));
        var found = await _progress.GetAsync("Finding the groups", () => point.ReadGroupsAsync(stop));
        using var target = new RestoreFolder(request.Folder);
        await using (var folder = Open(target, !point.History.Mark.IsOfNodeProgram))
        {
            var groups = folder.IsOfService ? OfService(found) : [OfNode(found[0], folder.OwnGroup)];
            MakeRoom(folder, groups, plan);
            await _progress.ShowAsync(
                "Writing the journal", () => folder.RestoreAsync(Self, point, groups, plan, request.IsTrusted, stop));
        }

        target.Finish();
        point.Warnings.ForEach(Warn);
        await console.Output.WriteLineAsync(
            $"Restored the state of {BackupsText.Time(point.Date)} (UTC) from history {point.History.Number}.",
            CancellationToken.None);
        _cluster!.WriteDone(leader: null, former: []);
    }

    private OfflineFolder Open(RestoreFolder target, bool isOfService)
    {
        var folder = new OfflineFolder(target.Unfinished, variables, isOfService);
        (_isProblem, _isOfService) = (folder.IsProblem, isOfService);
        return folder;
    }

    private void MakeRoom(OfflineFolder folder, VerifiedGroup[] groups, ClusterRecovery plan)
    {
        _cluster = new NewCluster(folder, [.. groups.Select(group => group.Journal)], plan, console.Output);
        _cluster.SetOldJournalsAside(request.Members, kept: null);
    }

    private void Warn(string warning) => Terminal.WriteLine(console.Error, warning, Tone.Warning);

    /// <summary>Reads the whole backup, and returns its groups with the names that they will have.</summary>
    private async Task<VerifiedGroup[]> VerifyAsync(Stream backup, OfflineFolder folder, CancellationToken stop)
    {
        var keys = folder.KeysOf(Self) is { } own && !request.IsTrusted ? own : null;
        if (!folder.IsOfService)
        {
            var (header, position) = await RaftBackup.ReadAsync(backup, keys, stop);
            return [new VerifiedGroup(folder.OwnGroup, header, position)];
        }

        var only = request.Group is null ? null : new GroupJournal(GroupId.Parse(request.Group), JournalCluster: null);
        return OfService(await RaftServiceBackup.ReadAsync(backup, only, keys, stop));
    }

    private static VerifiedGroup OfNode(VerifiedGroup found, GroupJournal own) => found.Journal.Group == own.Group
        ? found with { Journal = own }
        : throw new InvalidDataException($"The backups are of group {found.Journal.Group}. Set RAFT_GROUP to that name.");

    private VerifiedGroup[] OfService(IReadOnlyList<VerifiedGroup> groups)
    {
        var (id, journals) = (NewCluster.IdIn(variables, "RAFT_CLUSTER_ID"), NewCluster.IdIn(variables, "RAFT_JOURNAL_CLUSTER"));

        // Whoever names the id of one group replaces that service, and makes no copy for a test. So the others keep theirs, too.
        var keepsIds = groups.Any(group => id?.Covers(group.Header.Cluster) == true);
        return [.. groups.Select(group => group with
        {
            Journal = group.Journal with { JournalCluster = journals ?? group.Journal.JournalCluster },
            ConfiguredId = keepsIds && group.Header.Cluster.IsChosen() ? [group.Header.Cluster] : [],
        })];
    }
}
