using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Archives;
using Raft.Actors.Catalog;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Reporting;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Hosting;

/// <summary>Embeds Raft groups in a service that hosts its ActorSystem with Akka.Hosting.</summary>
public static class RaftHostingExtensions
{
    /// <summary>
    /// Starts this process's node of a Raft group with the ActorSystem. A leader transfers leadership when the host stops.
    /// Call it once for each group. If the application uses Akka.Cluster, call <c>WithClustering</c> first.
    /// </summary>
    /// <remarks>
    /// Akka.Remote listens at this node's address in the members, unless <c>WithRemoting</c> sets another. Beyond loopback that
    /// needs TLS, as from <c>WithRaftTls</c>, or <c>akka.remote.raft-insecure = on</c>. The application chooses the journal;
    /// an in-memory journal is rejected. The method registers the health checks <c>raft.GROUP.live</c> and
    /// <c>raft.GROUP.ready</c>, with the tags <c>liveness</c> and <c>ready</c>. The host's start throws a
    /// <see cref="RaftConfigurationException"/> if a setting is wrong. Call <c>ConfigureLoggers</c> first: the method then
    /// replaces the warnings of Akka.Remote about absent nodes with a few sentences.
    /// </remarks>
    /// <example>
    /// <code>
    /// builder.Services.AddAkka("shop", akka =&gt; akka.WithRaftTls("certs").WithRaft("orders", options =&gt;
    /// {
    ///     options.StateMachine = () =&gt; new Orders();
    ///     options.NodeId = "n1";
    ///     options.Members = ["n1=10.0.0.1:4053", "n2=10.0.0.2:4053", "n3=10.0.0.3:4053"];
    /// }));
    /// </code>
    /// </example>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="group">
    /// The group's name: 1 to 64 letters, digits, dots, dashes and underscores. It can't change later.
    /// </param>
    /// <param name="configure">Sets the options; HOCON and <c>reference.conf</c> provide the other settings.</param>
    /// <exception cref="RaftConfigurationException">The group's name is wrong or taken, or it has no state machine.</exception>
    public static AkkaConfigurationBuilder WithRaft(
        this AkkaConfigurationBuilder builder, string group, Action<RaftOptions> configure)
    {
        var options = OptionsOf(configure);
        var machine = options.StateMachine ?? throw new RaftConfigurationException(
            $"Raft group {group} has no state machine: set options.StateMachine, or name its class: "
            + $"WithRaft<T>(\"{group}\", …).");
        return builder.Add(group, options, _ => machine());
    }

    /// <summary>
    /// Like <see cref="WithRaft(AkkaConfigurationBuilder, string, Action{RaftOptions})"/>, but creates the state machine with
    /// constructor arguments from the application's services, again at each start of the node. The state machine needs no
    /// registration. The services must give it the same results on all nodes.
    /// </summary>
    /// <typeparam name="TStateMachine">The state machine.</typeparam>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="group">The group's name.</param>
    /// <param name="configure">Sets the options; null if HOCON contains all required settings.</param>
    /// <exception cref="RaftConfigurationException">The group's name is wrong or taken, or it has two state machines.</exception>
    public static AkkaConfigurationBuilder WithRaft<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TStateMachine>(
        this AkkaConfigurationBuilder builder, string group, Action<RaftOptions>? configure = null)
        where TStateMachine : IStateMachine
    {
        var options = new RaftOptions();
        configure?.Invoke(options);
        return options.StateMachine is null
            ? builder.Add(group, options, services => ActivatorUtilities.CreateInstance<TStateMachine>(services))
            : throw new RaftConfigurationException(
                $"Raft group {group} has two state machines: remove options.StateMachine, or <{typeof(TStateMachine).Name}>.");
    }

    /// <summary>
    /// Lets the service create and drop Raft groups at run time, with <see cref="RaftGroups.CreateAsync"/>. It starts the system
    /// group, which knows all of them, and this process's node of each. All processes call it, with the same kinds. See
    /// <see cref="WithRaft(AkkaConfigurationBuilder, string, Action{RaftOptions})"/> for what the ActorSystem needs.
    /// </summary>
    /// <example>
    /// <code>
    /// builder.Services.AddAkka("shop", akka =&gt; akka.WithRaftTls("certs").WithRaftGroups(groups =&gt;
    /// {
    ///     groups.AddKind&lt;Orders&gt;("orders");
    ///     groups.Raft = raft =&gt;
    ///     {
    ///         raft.NodeId = "n1";
    ///         raft.Members = ["n1=10.0.0.1:4053", "n2=10.0.0.2:4053", "n3=10.0.0.3:4053"];
    ///     };
    /// }));
    /// </code>
    /// </example>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="configure">Adds the kinds of groups and sets the options.</param>
    /// <exception cref="RaftConfigurationException">There is no kind, or the method was called before.</exception>
    public static AkkaConfigurationBuilder WithRaftGroups(
        this AkkaConfigurationBuilder builder, Action<RaftGroupsOptions> configure)
    {
        var options = new RaftGroupsOptions();
        configure(options);
        if (options.Kinds.Count == 0)
            throw new RaftConfigurationException("WithRaftGroups has no group kinds: call AddKind.");
        var raft = OptionsOf(options.Raft);
        var setup = builder.SetupOfRaft(raft.FilterAkkaLog);
        if (setup.Kinds is not null) throw new RaftConfigurationException("WithRaftGroups is called twice; call it once.");
        setup.Kinds = options.Kinds;
        return builder.Add(RaftGroups.SystemGroup, raft, _ => new GroupCatalog());
    }

    /// <summary>Backs all groups up continuously (docs/operate/backup.md). All processes need the same options.</summary>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="configure">Sets the options.</param>
    /// <exception cref="RaftConfigurationException">An option is wrong, or the method was called before.</exception>
    public static AkkaConfigurationBuilder WithRaftBackup(
        this AkkaConfigurationBuilder builder, Action<RaftBackupOptions> configure)
    {
        if (builder.Setups.Any(setup => setup is BackupSetup or BackupsOff))
            throw new RaftConfigurationException("The backups are set up twice; a service has one address for them.");
        var options = new RaftBackupOptions();
        configure(options);
        if (options.IsOff()) return builder.AddSetup(new BackupsOff());
        var setup = new BackupSetup(options);
        var archiving = new NodeArchiving(setup.Bucket.Address) { HasKey = setup.Bucket.KeyId.Length > 0 };
        return builder.AddSetup(setup).AddSetup(archiving);
    }

    /// <summary>Like the others, but the state machine gets services of the application.</summary>
    internal static AkkaConfigurationBuilder WithRaft(
        this AkkaConfigurationBuilder builder,
        string group,
        Action<RaftOptions> configure,
        Func<IServiceProvider, IStateMachine> machine) =>
        builder.Add(group, OptionsOf(configure), machine);

    /// <summary>Like the others, for one of the first groups of a set.</summary>
    internal static AkkaConfigurationBuilder WithRaft(
        this AkkaConfigurationBuilder builder, NamedSet set, int number, Action<RaftOptions> configure) =>
        builder.Add($"{set.Name}-{number}", OptionsOf(configure), machine: null, set);

    private static AkkaConfigurationBuilder Add(
        this AkkaConfigurationBuilder builder,
        string name,
        RaftOptions options,
        Func<IServiceProvider, IStateMachine>? machine,
        NamedSet? set = null)
    {
        var group = Parse(name);
        if (options.Recovery?.WhyUnsafe() is { } why) throw new RaftConfigurationException($"Raft group {group}: {why}");
        builder.SetupOfRaft(options.FilterAkkaLog).Add(new NamedGroup(group, machine, options) { Set = set });
        builder.AddHocon(options.ToConfig(group), HoconAddMode.Prepend);
        var config = RaftConfig.ForGroup(builder.Configuration.GetOrElse(Config.Empty).WithFallback(RaftConfig.Reference), group);
        return builder
            .WithRoleOf(config)
            .WithAddressOf(config)
            .WithHealthCheck(RaftHealthCheck.Live(group))
            .WithHealthCheck(RaftHealthCheck.Ready(group));
    }

    private static RaftOptions OptionsOf(Action<RaftOptions> configure)
    {
        var options = new RaftOptions();
        configure(options);
        return options;
    }

    private static GroupId Parse(string name) =>
        UserInput.Parse(() => GroupId.Parse(name), e => new RaftConfigurationException($"WithRaft: {e.Message}", e));

    /// <summary>The first group adds what all groups share.</summary>
    private static RaftSetup SetupOfRaft(this AkkaConfigurationBuilder builder, bool filtersLog)
    {
        if (builder.Setups.OfType<RaftSetup>().FirstOrDefault() is { } present) return present;
        var setup = new RaftSetup();
        builder
            .AddSetup(setup)
            .AddHocon(RaftConfig.Serialization, HoconAddMode.Append)
            .AddHocon(RaftConfig.Hosting, HoconAddMode.Append)
            .WithPortCheck()
            .StartActors(StartGroups);
        if (!filtersLog) return setup;
        builder.StartActors((system, _) => QuietLog.Of(system).OnStarted());
        QuietLog.AddTo(builder);
        return setup;
    }

    /// <summary>Registers the replica of each group whose state machine's class no other group has, by that class.</summary>
    private static void StartGroups(ActorSystem system, IActorRegistry registry)
    {
        var lifetime = ServiceRuntime.ServicesOf(system).GetService<IHostApplicationLifetime>();
        RunningGroups.Of(system).HostStopping = lifetime?.ApplicationStopping ?? default;
        var groups = RaftGroups.Get(system).Runtime.StartGroups().ToLookup(group => group.StateMachine);
        foreach (var sole in groups.Where(alike => alike.Count() == 1)) registry.TryRegister(sole.Key, sole.Single().Group.Node);
    }

    /// <summary>
    /// Adds the Akka role that names the node. <see cref="GroupContext"/> checks it again when the system starts.
    /// </summary>
    private static AkkaConfigurationBuilder WithRoleOf(this AkkaConfigurationBuilder builder, Config config)
    {
        if (config.GetString("raft.node-id") is not { Length: > 0 } node) return builder;
        var roles = config.GetStringList("akka.cluster.roles", []).Append(ClusterDirectory.RoleOf(new NodeId(node))).Distinct();
        return builder.AddHocon(
            $"akka.cluster.roles = [{string.Join(", ", roles.Select(HoconText.Quoted))}]", HoconAddMode.Prepend);
    }

    /// <summary>Ignores members that can't be parsed, since the start of the group rejects them.</summary>
    private static AkkaConfigurationBuilder WithAddressOf(this AkkaConfigurationBuilder builder, Config config)
    {
        RaftMember? self;
        try
        {
            var name = config.GetString("raft.node-id");
            self = new SettingsReader(config).Members("raft.members").FirstOrDefault(m => m.Id.Value == name);
        }
        catch (RaftConfigurationException)
        {
            return builder;
        }

        return self is null ? builder : builder.AddHocon(
            $"akka.remote.dot-netty.tcp {{ hostname = {HoconText.Quoted(self.Host.Trim('[', ']'))}, port = {self.Port} }}",
            HoconAddMode.Append);
    }
}
