using Akka.Actor;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Remote.Joining;
using Raft.Actors.Sql;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Hooks;
using Raft.Programs.Configuration;
using Raft.Programs.Hosting;
using Raft.Programs.Logging;

namespace Raft.Host.Hosting;

/// <summary>
/// A node of the program: data folder, ActorSystem, Raft group and client. It starts in two steps, because a node on a free port
/// knows its address only once its ActorSystem runs.
/// </summary>
internal sealed class NodeHost : IAsyncDisposable
{
    private readonly GroupId _groupId;
    private readonly HostedSystem _hosted;
    private RaftGroup? _group;
    private IRaftClient? _client;

    private NodeHost(NodeOptions options, INodeJournals journals, DataFolder data)
    {
        Options = options;
        Journals = journals;
        Data = data;
        KnownMembers = KnownMembers.Read(Path.Combine(data.Folder, KnownMembers.FileName), ProgramLog.Warn);
        var config = NodeConfig.Build(options, data);
        _groupId = new SettingsReader(config).Parsed("raft.group", GroupId.Parse);
        _hosted = new HostedSystem(options.Cluster, akka =>
        {
            akka.WithNodeConfig(config, options, data).WithRaft(_groupId.Value, Configure);
            if (options.Backup is { } backup) akka.WithRaftBackup(backup);
        });
        System = ProcessTransport.StartSystem(
            options.Cluster, options.Remote, config, options.Security, options.Api, data.Node, _hosted);
    }

    /// <summary>The node as a member: its id, and the address that its peers connect to.</summary>
    public RaftMember Self => new(Data.Node, OwnAddress.Host!, OwnAddress.Port!.Value);

    private Address OwnAddress => ((ExtendedActorSystem)System).Provider.DefaultAddress;

    /// <summary>The processes of the Akka cluster that the node saw last.</summary>
    public KnownMembers KnownMembers { get; }

    /// <summary>The data folder.</summary>
    public DataFolder Data { get; }

    /// <summary>Where the nodes keep their journals.</summary>
    public INodeJournals Journals { get; }

    /// <summary>The ActorSystem.</summary>
    public ActorSystem System { get; }

    /// <summary>The Raft group. Available after <see cref="StartAsync"/>.</summary>
    public RaftGroup Group => _group ?? throw new InvalidOperationException("The node has not been started.");

    /// <summary>A client that contacts this node first. Available after <see cref="StartAsync"/>.</summary>
    public IRaftClient Client => _client ?? throw new InvalidOperationException("The node has not been started.");

    /// <summary>Opens the data folder and starts the ActorSystem.</summary>
    /// <exception cref="StartupException">The folder, the address or the configuration can't be used.</exception>
    public static NodeHost Prepare(NodeOptions options)
    {
        NodeConfig.RequireNoPlacement(options);
        var journals = NodeConfig.Journals(options);
        var own = new OwnJournals(journals, NodeConfig.GroupOf(options));
        ProgramJournals.Try(() => options.Postgres?.Require(ProgramJournals.Host));
        if (!options.IsDataShared) DataFolder.RequireNotInside(options.DataFolder, options.NodeId);
        var data = options.IsDataShared
            ? SharedDataFolder.Claim(options.DataFolder, options.NodeId, own)
            : DataFolder.Open(options.DataFolder, options.NodeId, own);
        try
        {
            return new NodeHost(options, journals, data);
        }
        catch
        {
            data.Dispose();
            throw;
        }
    }

    /// <summary>Starts the Raft node.</summary>
    /// <param name="settings">Keys of <c>raft</c> that depend on free ports, such as the members; null for none.</param>
    /// <exception cref="RaftConfigurationException">A setting is invalid.</exception>
    public async Task StartAsync(RaftOptions? settings = null)
    {
        // The section of the group overrides raft, even as a fallback.
        if (settings is not null) System.Settings.InjectTopLevelFallback(settings.ToConfig(_groupId));
        RoleHooks.Start(System, Options.Hooks, _groupId, Data.Node);
        var groups = GetGroups();
        try
        {
            // Akka.Hosting would print a failure with its stack.
            (_group, _client) = (groups.GetGroup(), groups.GetClient());
        }
        catch (RaftConfigurationException e) when (e.InnerException is RaftConfigurationException withoutGroupName)
        {
            throw withoutGroupName;
        }

        await _hosted.StartAsync().ConfigureAwait(false);
    }

    /// <summary>Returns the groups of the process, without starting them.</summary>
    /// <exception cref="RaftConfigurationException">The node would overlook stored data.</exception>
    public RaftGroups GetGroups()
    {
        try
        {
            return RaftGroups.Get(System);
        }
        catch (RaftConfigurationException e)
        {
            var why = e.Message.Replace("give the program that name", "give RAFT_GROUP that name", StringComparison.Ordinal);
            throw new RaftConfigurationException(StoredJournals.Reword(why, RaftKeys.VariableOf), e);
        }
    }

    /// <summary>The options of the node.</summary>
    public NodeOptions Options { get; }

    /// <summary>Stops the ActorSystem without leaving or transferring leadership, and releases the data folder.</summary>
    public async Task KillAsync()
    {
        await System.Terminate().ConfigureAwait(false);
        Data.Dispose();
    }

    /// <summary>Leaves the Akka cluster, stops the ActorSystem, and releases the data folder.</summary>
    public async ValueTask DisposeAsync()
    {
        await ActorSystems.StopAsync(System, _group?.Settings.LeaderWorkTimeout ?? default).ConfigureAwait(false);
        Data.Dispose();
    }

    private void Configure(RaftOptions raft)
    {
        raft.StateMachine = () => new KeyValueStore { IsOfProgram = true };
        raft.KnownAddresses = [.. KnownMembers.Nodes];
        raft.JoinedSeedNodes =
            [.. Options.Seeds.Select(seed => new Address("akka.tcp", Options.Cluster, seed.Host, seed.Port))];
        raft.FilterAkkaLog = false;
        raft.IgnoresOtherSections = true;
        if (Options.IsDataShared) raft.WhyNoBootstrap = new VotersFile(Options.DataFolder).WhyNoBootstrap;
    }
}
