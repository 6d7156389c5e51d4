using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Inspection;
using Raft.Actors.Persistence.Clients;
using Raft.Actors.Persistence.Plugins;
using Raft.Actors.Persistence.Protocol;
using Raft.Actors.Persistence.State;
using Raft.Actors.Protocol;
using Raft.Actors.RocksDb;
using Raft.Actors.Storage;

namespace Raft.Actors.Persistence;

/// <summary>Puts Akka.Persistence on Raft groups.</summary>
public static class RaftPersistenceExtensions
{
    private const int MaxGroups = 256;

    /// <summary>
    /// Makes Raft groups in this service's processes the journal and the snapshot store of its persistent actors, and adds
    /// <see cref="Query.RaftReadJournal"/>. The groups are named <c>persistence-0</c> and so on. Their nodes use the journal that
    /// would be the default otherwise, such as that of <c>WithSqliteJournal</c>. Call <c>WithClustering</c> first.
    /// </summary>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="configure">Sets the options.</param>
    /// <exception cref="RaftConfigurationException">An option is wrong, or the method was called before.</exception>
    public static AkkaConfigurationBuilder WithRaftPersistence(
        this AkkaConfigurationBuilder builder, Action<RaftPersistenceOptions> configure)
    {
        var options = new RaftPersistenceOptions();
        configure(options);
        if (options.Groups is < 1 or > MaxGroups)
            throw new RaftConfigurationException($"WithRaftPersistence: Groups is {options.Groups}; use 1 to {MaxGroups}.");
        if (builder.Configuration.GetOrElse(Config.Empty).HasPath($"{PersistenceGroups.Journal}.groups"))
            throw new RaftConfigurationException("WithRaftPersistence is called twice; call it once.");
        var store = builder.Configuration.GetOrElse(Config.Empty).GetString("akka.persistence.snapshot-store.plugin");
        if (store is null or "" or PersistenceGroups.SnapshotStore) store = FormerPlugins.LocalStore;
        builder.AddSetup(new FormerPlugins(store, options.IgnoreFormerEvents));
        builder.WithJournal(new Plugin(), options.Journal)
            .AddHocon($"{PersistenceGroups.Journal}.groups = {options.Groups}", HoconAddMode.Prepend)
            .AddHocon(Plugin.Defaults, HoconAddMode.Append)
            .WithStateStores(hasLocalJournal: null)
            .StartActors((system, _) => Check(system, options))
            .StartActors((system, _) => DeleteCaches(system, options));
        if (options.IsDefaultPlugin)
        {
            builder.AddHocon($"akka.persistence.snapshot-store.plugin = {PersistenceGroups.SnapshotStore}", HoconAddMode.Prepend);
            DefaultJournal.Keep(builder.AddSetup(new DefaultJournal(PersistenceGroups.Journal)));
        }

        var numbered = options.Raft + (raft => raft.NumberedAs = PersistenceGroups.Stem);
        foreach (var group in Names(options))
        {
            // A failed write stops its actor, so writes wait out an election or a restart.
            builder.AddHocon($"raft.groups.{group}.client.request-timeout = 25s", HoconAddMode.Append);
            builder.WithRaft(group, numbered, _ => new PersistenceMachine());
        }

        return builder.WithHealthCheck(
            new AkkaHealthCheckRegistration("raft.persistence", new GroupsCheck(), HealthStatus.Unhealthy, ["raft", "ready"]));
    }

    private static IEnumerable<string> Names(RaftPersistenceOptions options) =>
        Enumerable.Range(0, options.Groups).Select(PersistenceGroups.NameOf);

    /// <summary>Earlier releases kept a copy of each group's state in a file, which a killed process has left.</summary>
    private static void DeleteCaches(ActorSystem system, RaftPersistenceOptions options)
    {
        if (JournalSetup.FolderOf(system) is not { } folder) return;
        // The file only takes space, and the journal says what is wrong with its folder.
        BestEffort.OnDisk(() =>
        {
            foreach (var group in Names(options)) File.Delete(Path.Combine(folder, $"{group}.cache"));
        });
    }

    private static void Check(ActorSystem system, RaftPersistenceOptions options)
    {
        var config = system.Settings.Config;
        if (options.IsDefaultPlugin && config.GetString(DefaultJournal.Key) is not PersistenceGroups.Journal and var other)
            throw new RaftConfigurationException(
                $"{other} has replaced the Raft journal as the default. Call WithRaftPersistence after configuring it, or turn "
                + "IsDefaultPlugin off.");
        foreach (var plugin in (string[])[PersistenceGroups.Journal, PersistenceGroups.SnapshotStore])
        {
            if (Payloads.SerializerOf(system, plugin) is { } name && KnownSerializers.Of(system).All(one => one.Alias != name))
                throw new RaftConfigurationException($"{plugin}.serializer is '{name}', but no serializer has that name.");
        }

        const string Key = "raft.max-command-bytes";
        if (Names(options).Any(group => RaftConfig.ForGroup(config, new GroupId(group)).GetByteSize(Key, null) < Limits.Command))
            throw new RaftConfigurationException($"WithRaftPersistence needs {Key} of at least {Limits.Command}.");
    }

    private sealed class Plugin() : JournalOptions(isDefault: false)
    {
        public static readonly Config Defaults =
            ConfigurationFactory.FromResource("Raft.Actors.Persistence.persistence.conf", typeof(Plugin).Assembly);

        public override string Identifier { get; set; } = "raft";

        protected override Config InternalDefaultConfig => Defaults.GetConfig(PersistenceGroups.Journal);

        /// <summary>Akka.Hosting would put <c>serializer = null</c> above the application's HOCON.</summary>
        protected override StringBuilder Build(StringBuilder sb) => base.Build(sb).Replace("serializer = null", "");
    }

    /// <summary>
    /// A process is not ready until the number of groups is confirmed, so a rollout of a wrong one stops. While the first group
    /// is down and can't confirm it, the readiness check of that group decides.
    /// </summary>
    private sealed class GroupsCheck : IAkkaHealthCheck
    {
        public async Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken)
        {
            var (groups, name) = (PersistenceGroups.Of(context.ActorSystem), PersistenceGroups.NameOf(0));
            if (groups.Mismatch is { } mismatch) return HealthCheckResult.Unhealthy(mismatch);
            if (groups.GetAsync(0).AsTask().IsCompletedSuccessfully) return HealthCheckResult.Healthy();
            var first = await RaftGroups.Get(context.ActorSystem).Readiness.CheckAsync(name, cancellationToken)
                .ConfigureAwait(false);
            var status = first.Status == HealthStatus.Degraded ? HealthStatus.Degraded : HealthStatus.Unhealthy;
            return new HealthCheckResult(status, $"Group {name} has not yet confirmed the number of groups.");
        }
    }
}
