using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Inspection;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;
using Raft.Actors.Remote.Addresses;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Hosting;
using Raft.Programs.Addresses;

namespace Raft.Host.Tests.Damage;

/// <summary>
/// The only node of a cluster, with the data folder, journal and settings of <c>raft node</c>, but without connections: hundreds
/// can be started in half a minute.
/// </summary>
internal sealed class LoneNode : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);

    private static readonly HostPort Nowhere = new("127.0.0.1", 0);

    private static readonly NodeOptions Options = new()
    {
        DataFolder = "",
        Http = Nowhere,
        Remote = new OwnAddress(Nowhere),
        Overrides = """
            akka { actor.provider = local, loglevel = WARNING, stdout-loglevel = OFF, loggers = [] }
            akka.coordinated-shutdown.run-by-clr-shutdown-hook = off
            raft {
              bootstrap-expect = 1, transfer-at-shutdown = off
              heartbeat-interval = 10ms, election-timeout-min = 30ms, election-timeout-max = 100ms
              snapshot-chunk-bytes = 4KiB, snapshot-keep-entries = 20
            }
            """,
    };

    private readonly DataFolder _data;
    private readonly ActorSystem _system;
    private readonly TaskCompletionSource<string?> _outcome;
    private readonly ConcurrentQueue<string> _warnings;

    private LoneNode(
        DataFolder data,
        ActorSystem system,
        RaftGroup group,
        TaskCompletionSource<string?> outcome,
        ConcurrentQueue<string> warnings)
    {
        _outcome = outcome;
        _warnings = warnings;
        _data = data;
        _system = system;
        Group = group;
        Client = group.CreateClient();
        Store = new KeyValueClient(Client);
    }

    public RaftGroup Group { get; }

    public KeyValueClient Store { get; }

    private IRaftClient Client { get; }

    /// <summary>Starts the node on an open folder, which it closes at its end.</summary>
    public static LoneNode Start(DataFolder data)
    {
        var system = ActorSystem.Create(
            "lone", BootstrapSetup.Create().WithConfig(NodeConfig.Build(Options, data)).And(new JournalSetup(_ => data.Journal)));
        var outcome = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var warnings = new ConcurrentQueue<string>();
        var listener = system.ActorOf(Props.Create(() => new Listener(outcome, warnings)));
        foreach (var type in new[] { typeof(NodeHalted), typeof(RoleChanged), typeof(LogEvent) })
            system.EventStream.Subscribe(listener, type);
        var settings = new RaftSettings(system.Settings.Config);
        var group = RaftGroup.Start(system, settings, () => new KeyValueStore());
        return new LoneNode(data, system, group, outcome, warnings);
    }

    /// <summary>Waits until the node leads, and so has committed all that it has.</summary>
    /// <returns>Null, or the reason why it does not lead.</returns>
    public async Task<string?> LeadAsync()
    {
        try
        {
            if (await _outcome.Task.WaitAsync(Patience) is { } halted) return halted;
            while (true)
            {
                var status = await Group.GetStatusAsync(Patience);
                if (status is { Role: RaftRole.Leader } && status.LastApplied == status.LastLogIndex) return null;
                await Task.Delay(PollInterval);
            }
        }
        catch (Exception e) when (e is TimeoutException or RaftGroupException)
        {
            return $"no leader: {e.Message} {string.Join(' ', _warnings)}";
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await _system.Terminate();
        _data.Dispose();
    }

    private sealed class Listener : ReceiveActor
    {
        public Listener(TaskCompletionSource<string?> outcome, ConcurrentQueue<string> warnings)
        {
            Receive<NodeHalted>(halted => outcome.TrySetResult(halted.Reason));
            Receive<RoleChanged>(changed => changed.Role == RaftRole.Leader, _ => outcome.TrySetResult(null));
            Receive<LogEvent>(warning => warnings.Enqueue(warning.ToString()));
            ReceiveAny(_ => { });
        }
    }
}
