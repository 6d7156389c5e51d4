using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Cluster;
using Akka.Event;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Archives;
using Raft.Actors.Archives.Layout;
using Raft.Actors.Archives.Reading;
using Raft.Actors.Archives.Writing;
using Raft.Actors.Backups;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Inspection;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;


/// <summary>Passes the options of <c>WithRaftBackup</c> into the ActorSystem.</summary>
internal sealed class BackupSetup(RaftBackupOptions options) : Setup
{
    public RaftBackupOptions Options => options;

    public Bucket Bucket { get; } = RaftArchive.BucketOf(options);
}

/// <summary>The operator has said that the service has no backups any more.</summary>
internal sealed class BackupsOff : Setup;

/// <summary>The automatic backups of one process: the restore before its groups start, and the archiver afterwards.</summary>
internal sealed class ServiceBackups
{
    /// <summary>Handlers may have used two thirds of the 30 s that a host has for its stop.</summary>
    private static readonly TimeSpan FlushTime = TimeSpan.FromSeconds(6);

    private static readonly TimeSpan RetryTime = TimeSpan.FromSeconds(2);

    /// <summary>How long a restored process waits for a storage that hangs.</summary>
    private static readonly TimeSpan MaxCallTime = TimeSpan.FromSeconds(25);

    /// <summary>How long a sole voter waits for it at each start.</summary>
    private static readonly TimeSpan MaxLookTime = TimeSpan.FromSeconds(10);

    private readonly ActorSystem _system;
    private readonly BackupSetup _setup;
    private readonly RaftSettings _first;
    private readonly ArchivedService _service;
    private readonly RollCall _calls;
    private readonly CancellationToken _stopping;
    private readonly Lazy<Task> _listening;
    private int _isStarted;
    private volatile string? _whyWaiting;

    private ServiceBackups(ActorSystem system, BackupSetup setup, RaftSettings first)
    {
        (_system, _setup, _first, _service) = (system, setup, first, new ArchivedService(system, first));
        var ends = new CancellationTokenSource();
        system.RegisterOnTermination(ends.Cancel);
        (_calls, _stopping) = (new RollCall(_service, setup.Bucket), ends.Token);
        _listening = new Lazy<Task>(() => _calls.ListenAsync(HasDataAsync, _stopping));
        NodeArchiving.Of(system)!.FirstGroup = first.Group;
    }

    /// <summary>Why the process must not begin an empty service, as a clause; null if it may.</summary>
    public string? WhyNoBootstrap => _whyWaiting;

    private string RestoreSetting => _setup.Options.IsOfNodeProgram ? "RAFT_BACKUP_RESTORE_IF_EMPTY" : "RestoreIfEmpty";

    /// <summary>
    /// Restores the newest point if that is due, or keeps an empty process from beginning a service beside its backups, and a
    /// restored one from beginning beside the original. It blocks, because any use of a group would start it.
    /// </summary>
    /// <returns>Null if the service has no automatic backups.</returns>
    /// <exception cref="RaftConfigurationException">The process can neither restore nor join.</exception>
    public static ServiceBackups? Prepare(ActorSystem system, RaftSetup program)
    {
        if (program.Groups.Count == 0) return null;
        if (system.Settings.Setup.Get<BackupSetup>() is not { HasValue: true, Value: var setup })
        {
            RememberFormer(system, program);
            return null;
        }

        if (setup.Options.To is { } to && BackupText.IsFolder(to)) LastingFolder.Require(system, "the folder of the backups", to);
        var backups = new ServiceBackups(system, setup, FirstOf(system, program));
        try
        {
#pragma warning disable VSTHRD002, RS0030 // No actor runs on the thread that starts the host.
            backups.RefuseSecondServiceAsync().GetAwaiter().GetResult();
            (setup.Options.RestoreIfEmpty ? backups.RestoreIfEmptyAsync(program) : backups.WaitIfEmptyAsync(program))
                .GetAwaiter().GetResult();
#pragma warning restore VSTHRD002, RS0030
            return backups;
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            throw new RaftConfigurationException(
                $"This node is empty, and has not restored its backups. {e.Message} To use raft restore, first delete what this "
                + "start has left in its data folder.",
                e);
        }
    }

    /// <summary>Keeps a sole voter from serving an older copy of its data. Only proof stops the start, not the storage.</summary>
    /// <param name="program">All groups of the program.</param>
    /// <param name="recovery">The cluster of a recovery that is asked for; null for none.</param>
    /// <exception cref="RaftConfigurationException">Its backups have writes that it lacks.</exception>
    public void RefuseStaleDisk(RaftSetup program, ClusterId? recovery)
    {
        // An empty node has asked the storage already.
        if (_first.Members.Count > 1 || JournalSetup.JournalOf(_system)?.Names.Any() == false) return;
#pragma warning disable VSTHRD002, RS0030 // No actor runs on the thread that starts the host.
        if (FindNewerAsync(program, recovery).GetAwaiter().GetResult() is not var (history, group)) return;
#pragma warning restore VSTHRD002, RS0030
        var (self, address) = (_service.Self, _setup.Bucket.Address);
        throw new RaftConfigurationException(
            $"{self} does not start: its backups at {address} have writes of the group {group} that it lacks, so its data is an "
            + $"older copy. Nothing was changed. To get them back, move its data folder away, and run raft restore {address} "
            + $"--history {history} --members {self} --data with that folder's path. To go on without them, give it another "
            + "address for its backups.");
    }

    /// <summary>The groups have started. A repetition does nothing.</summary>
    public void Start()
    {
        if (Interlocked.Exchange(ref _isStarted, 1) == 1) return;
        var memory = new BackupMemory(JournalSetup.FolderOf(_system));
        var archiver = new Archiver(_service, _setup.Bucket, _setup.Options) { FormerNews = memory.FormerNews };
        var watch = new ArchiveWatch(_service, _setup.Bucket, _setup.Options, memory);
        _ = (_listening.Value, archiver.RunAsync(_stopping), watch.RunAsync(_stopping));
        RunningGroups.Of(_system).AfterWork = async () =>
        {
            if (await archiver.FlushAsync(FlushTime, _stopping).ConfigureAwait(false))
                await watch.RememberAsync(_stopping).ConfigureAwait(false);
        };
    }

    private static RaftSettings FirstOf(ActorSystem system, RaftSetup program) => new(
        PlacementPlan.Of(system.Settings.Config, program)?.ConfigOfSystem
        ?? RaftConfig.ForGroup(system.Settings.Config, program.Groups[0].Id));

    /// <summary>A deployment that loses the setting must not end the alarms with it.</summary>
    private static void RememberFormer(ActorSystem system, RaftSetup program)
    {
        var memory = new BackupMemory(JournalSetup.FolderOf(system));
        if (system.Settings.Setup.Get<BackupsOff>().HasValue) memory.Forget();
        if (memory.Last is not var (address, _)) return;
        var first = FirstOf(system, program);
        var warning = $"{first.NodeId} had backups at {address}, and has started without that setting. Set the address again; "
            + "or to end the backups, set it to off for one start.";
        system.GetOrAdd(_ => new FormerBackups(first.Group, address, warning));
        Logging.GetLogger(system, typeof(Archiver)).Warning("{Warning}", warning);
    }

    private async Task<bool?> HasDataAsync()
    {
        var own = Volatile.Read(ref _isStarted) == 0 ? null
            : await _service.First.TryAskAsync<CommitPosition>(_service.Self, new GetCommitPosition(), _stopping)
                .ConfigureAwait(false);
        if (own is not null) _whyWaiting = null;
        return own?.Cluster.IsDrill() == true ? null : _whyWaiting is null;
    }

    private async Task<(int History, string Group)?> FindNewerAsync(RaftSetup program, ClusterId? recovery)
    {
        var (self, names) = (_service.Self, JournalSetup.JournalOf(_system)?.Names.ToHashSet());
        var named = program.Groups.ToDictionary(
            group => group.Id.Value, group => new RaftSettings(RaftConfig.ForGroup(_system.Settings.Config, group.Id)));
        string JournalOf(string id) =>
            RaftSettings.PersistenceIdOf(named.GetValueOrDefault(id, _first).JournalCluster, new GroupId(id), self);
        bool IsMissing(string id) => named.ContainsKey(id) && names?.Contains(JournalOf(id)) == false;
        using var late = CancellationTokenSource.CreateLinkedTokenSource(_stopping);
        late.CancelAfter(MaxLookTime);
        try
        {
            var all = await StoredHistory.ListAsync(_setup.Bucket, late.Token).WaitAsync(late.Token).ConfigureAwait(false);
            var ends = await StaleDisk.ReadEndsAsync(all, late.Token).WaitAsync(late.Token).ConfigureAwait(false);
            var disk = new StaleDisk(_system, self, JournalOf, IsMissing);
            return await disk.FindLaterKeyAsync(all).ConfigureAwait(false) is not { } hidden
                ? await disk.FindAsync(ends, recovery).ConfigureAwait(false)
                : throw new RaftConfigurationException(
                    $"{self} does not start: it has since written history {hidden} at {_setup.Bucket.Address} with another "
                    + "backup key, so it can't tell whether its data is an older copy. Give it that key; or to go on with this "
                    + "setting, give it another address for its backups.");
        }
        catch (Exception e) when (e is IOException or InvalidDataException or OperationCanceledException)
        {
            _service.Log.Warning(
                "{Node} can't tell whether {Address} has newer data than it: {Reason}", self, _setup.Bucket.Address, e.Message);
            return null;
        }
    }

    private IEnumerable<string> JournalsOf(RaftSetup program) => program.Groups
        .Select(group => new RaftSettings(RaftConfig.ForGroup(_system.Settings.Config, group.Id))).Prepend(_first)
        .Select(settings => settings.PersistenceId).Union(JournalSetup.JournalOf(_system)?.Names ?? []);

    /// <returns>Null if a journal can't be read, which its node reports.</returns>
    private async Task<bool?> IsBlankAsync(RaftSetup program)
    {
        try
        {
            foreach (var journal in JournalsOf(program))
            {
                if (await JournalUses.ReadStartAsync(_system, journal).ConfigureAwait(false) != JournalUse.Blank) return false;
            }

            return true;
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>Only an answer stops the start: a restored service must not depend on the storage.</summary>
    private async Task RefuseSecondServiceAsync()
    {
        var (log, self, address) = (_service.Log, _service.Self, _setup.Bucket.Address);
        try
        {
            var restored = await JournalUses.FindUnusedRestoreAsync(_system, _first.PersistenceId).ConfigureAwait(false);
            if (restored?.IsDrill() != false) return;
            using var late = CancellationTokenSource.CreateLinkedTokenSource(_stopping);
            late.CancelAfter(MaxCallTime);

            // At an address without backups, the empty members of this cluster would answer that they are about to have data.
            if ((await ArchiveContents.ReadAsync(_setup.Bucket, late.Token).ConfigureAwait(false)).IsEmpty) return;
            log.Info("{Node} is restored, and asks through {Address} whether the former service still runs.", self, address);
            _ = _listening.Value;
            if (await _calls.CallAsync(others: [], late.Token).ConfigureAwait(false) is not { } alive) return;
            throw new RaftConfigurationException(
                $"{self} is restored, and does not start: another process, {alive}, still runs with the backups at {address}. "
                + "Stop the former service first; or for a copy beside it, restore again with --drill.");
        }
        catch (Exception e) when (e is IOException or InvalidDataException or OperationCanceledException)
        {
            log.Warning("{Node} can't tell whether another service runs with {Address}: {Reason}", self, address, e.Message);
        }
    }

    /// <summary>A process that waits can join members that have data. One that can have no others fails at once.</summary>
    private async Task WaitIfEmptyAsync(RaftSetup program)
    {
        var isBlank = await IsBlankAsync(program).ConfigureAwait(false);
        if (isBlank == false) return;
        var isKnown = await TryLookAsync().ConfigureAwait(false);
        var isAlone = _first.Members.Count == 1 && ((ExtendedActorSystem)_system).Provider is not IClusterActorRefProvider;
        if (isBlank == true && isAlone && _whyWaiting is { } why)
            throw new RaftConfigurationException($"{_service.Self} has no data, and does not start: {why}.");
        if (!isKnown) _ = LookUntilKnownAsync();
    }

    private async Task LookUntilKnownAsync()
    {
        do await _service.PauseAsync(RetryTime, _stopping).ConfigureAwait(false);
        while (_whyWaiting is not null && !await TryLookAsync().ConfigureAwait(false));
    }

    /// <returns>False if the storage has not told whether it has backups.</returns>
    private async Task<bool> TryLookAsync()
    {
        var address = _setup.Bucket.Address;
        try
        {
            _whyWaiting = (await ArchiveContents.ReadAsync(_setup.Bucket, _stopping).ConfigureAwait(false)).IsEmpty
                ? null
                : $"{address} has backups. If other members have the data, this node needs their settings for members and "
                    + $"placement. Otherwise set {RestoreSetting}, or empty the data folder and run raft restore; or give a new "
                    + "service another address";
            return true;
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            _whyWaiting = $"it can't tell whether {address} has backups ({e.Message.TrimEnd('.')}). Make that storage available";
            return false;
        }
    }

    private async Task<bool> IsEmptyAsync(RaftSetup program)
    {
        var uses = new HashSet<JournalUse>();
        foreach (var journal in JournalsOf(program).TakeWhile(_ => !uses.Contains(JournalUse.Used)))
            uses.Add(await JournalUses.ReadAsync(_system, journal).ConfigureAwait(false));
        return !uses.Contains(JournalUse.Used) && (uses.Contains(JournalUse.CutOff) || !uses.Contains(JournalUse.Restored));
    }

    /// <summary>This can take hours, and the host ends the ActorSystem only after the start that it holds up.</summary>
    private async Task RestoreIfEmptyAsync(RaftSetup program)
    {
        if (!await IsEmptyAsync(program).ConfigureAwait(false)) return;
        var hostStops = ServiceRuntime.ServicesOf(_system).GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(_stopping, hostStops);
        try
        {
            await RestoreOrWaitAsync(stop.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (hostStops.IsCancellationRequested)
        {
            throw new RaftConfigurationException(
                $"{_service.Self} was stopped before it had restored its backups. Its next start begins again.", e);
        }
    }

    private async Task RestoreOrWaitAsync(CancellationToken stop)
    {
        var (log, self, address) = (_service.Log, _service.Self, _setup.Bucket.Address);
        var contents = await ArchiveContents.ReadAsync(_setup.Bucket, stop).ConfigureAwait(false);
        if (contents.IsEmpty)
            throw new RaftConfigurationException(
                $"{self} has no data, and {address} has no backups to restore. Correct the address; or if the service is new, "
                + $"start it once without {RestoreSetting}.");

        var members = _first.Members.Count > 0 ? _first.Members.Select(member => member.Id) : contents.Voters;
        NodeId[] others = [.. members.Except([self])];
        var waiting = $"{address} has backups, so it waits for a member that has data or has restored them";
        if (members.DefaultIfEmpty(self).MinBy(member => member.Value, StringComparer.Ordinal) != self)
        {
            _whyWaiting = waiting;
            return;
        }

        log.Info("{Node} is empty, and asks through {Address} whether any other process has data.", self, address);
        if (others.Length > 0) log.Info("{Node} restores once these members run: {Members}.", self, string.Join(", ", others));
        _ = _listening.Value;
        if (await _calls.CallAsync(others, stop).ConfigureAwait(false) is not { } alive)
            await RestoreAsync(others, stop).ConfigureAwait(false);
        else if (others.Contains(new NodeId(alive))) _whyWaiting = waiting;
        else throw new IOException($"Another process, {alive}, still runs with the backups at {address}. Stop it first.");
    }

    private async Task RestoreAsync(NodeId[] others, CancellationToken stop)
    {
        // The former service may have added points while it stopped.
        var contents = await ArchiveContents.ReadAsync(_setup.Bucket, stop).ConfigureAwait(false);
        var plan = await contents.FindAsync(at: null, history: null, stop).ConfigureAwait(false);
        _service.Log.Warning(
            "{Node} restores the state of {Date} from history {History}.",
            _service.Self, HistoryContents.TextOf(plan.Point.Date), plan.History.Number);
        var journals = new OfflineJournals(_system, _service.Self);
        var groups = journals.WithConfiguredIds(await plan.ReadGroupsAsync(stop).ConfigureAwait(false));
        var cluster = new ClusterRecovery(groups[0].IdIn(JournalImport.NewClusterId()), others);
        await journals.WriteAsync(plan, groups, cluster, isTrusted: false, stop).ConfigureAwait(false);
    }
}
