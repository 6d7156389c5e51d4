using Raft.Actors.Clients;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Topics;
using Raft.ReplicatedActors.Typed;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;
using Raft.Simulation.Handlers;

namespace Raft.Simulation.Publishing;

/// <summary>Publishes, watches, and gives orders to reporters and viewers, through the real client of a process.</summary>
internal sealed class ChannelCallers(ChannelAudit audit, SeededRandom random)
{
    private const int MaxOpen = 12;
    private const int MaxBurst = 5;

    /// <summary>The explicit viewers of a topic. Some processes send to fewer at once, and some to all.</summary>
    private const int Viewers = 4;

    /// <summary>The process of each caller that is under way.</summary>
    private readonly List<HostProcess> _open = [];
    private readonly Watcher[] _watchers = [.. Channel.Names.Select(name => new Watcher(name))];
    private readonly List<(string Channel, string Text)> _acknowledged = [];
    private int _calls;

    public bool IsWaiting => _open.Exists(process => !process.IsDead);

    /// <summary>Makes some calls at once, so that subscriptions change while their topic has a backlog.</summary>
    public void Call(ActorProcess process)
    {
        var channel = Channel.Names[random.Chance(0.7) ? 0 : 1];
        for (var left = 1 + random.Next(MaxBurst); left > 0 && _open.Count(other => !other.IsDead) < MaxOpen; left--)
        {
            _open.Add(process.Process);
            process.Run(async () =>
            {
                await TryAsync(() => CallAsync(process.Client, channel, ++_calls)).ConfigureAwait(false);
                _open.Remove(process.Process);
            });
        }
    }

    /// <summary>Lets each watcher whose process has died go on in this one.</summary>
    public void Watch(ActorProcess process)
    {
        foreach (var watcher in _watchers.Where(one => one.Process is not { IsDead: false }))
        {
            watcher.Process = process.Process;
            process.Run(async () =>
            {
                await TryAsync(() => watcher.RunAsync(process.Client)).ConfigureAwait(false);
                watcher.Process = null;
            });
        }
    }

    public bool IsWatcherBehind(ActorStateMachine[] machines) =>
        _watchers.Any(watcher => watcher.Seen.Count < audit.EventsOf(watcher.Channel, machines).Count);

    /// <summary>Compares what the clients know with the topics.</summary>
    public void Check(ActorStateMachine[] machines)
    {
        foreach (var watcher in _watchers)
        {
            var events = audit.EventsOf(watcher.Channel, machines);
            var lost = _acknowledged.Find(one => one.Channel == watcher.Channel && !events.Contains(one.Text)).Text;
            audit.Published.Require(lost is null, $"{watcher.Channel} has acknowledged '{lost}'", "it lacks that event");
            var problem = ChannelAudit.Difference(watcher.Seen, events);
            ChannelAudit.Require(audit.Delivered, $"the watcher of {watcher.Channel} has caught up", problem);
        }
    }

    private static async Task TryAsync(Func<Task> call)
    {
        try
        {
            await call().ConfigureAwait(false);
        }
        catch (Exception e) when (e is RaftClientException or ActorFailedException or ActorRefusedException)
        {
            // The states show at the end whether it has done all or nothing.
        }
    }

    private Task CallAsync(IActorClient actors, string channel, int number) => random.Next(10) switch
    {
        < 2 => PublishAsync(actors, channel, Bulletin.TextOf("client", $"{number}", random.Chance(0.5))),
        < 4 => ReportAsync(actors, channel, Reporter.Names[random.Next(Reporter.Names.Count)], number),
        < 8 => actors.Get<Viewer>(Viewer.NameOf(channel, random.Next(Viewers + 1))).TellAsync(new Switch(number)),
        _ => actors.Get<Viewer>(Viewer.NameOf(channel, 1 + random.Next(Viewers))).TellAsync(new Quit()),
    };

    private async Task PublishAsync(IActorClient actors, string channel, string text)
    {
        await actors.Get<ITopic<Bulletin>>(channel).PublishAsync(Bulletin.Of(text)).ConfigureAwait(false);
        _acknowledged.Add((channel, text));
    }

    private Task ReportAsync(IActorClient actors, string channel, string reporter, int number)
    {
        var texts = Enumerable.Range(0, 1 + random.Next(3))
            .Select(part => Bulletin.TextOf(reporter, $"{number}.{part}", random.Chance(0.5)));
        return actors.Get<Reporter>(reporter).TellAsync(new Report(channel, [.. texts], Refuses: random.Chance(0.25)));
    }

    private sealed class Watcher(string channel)
    {
        private EventPosition _position = EventPosition.Oldest;

        public string Channel => channel;

        public List<string> Seen { get; } = [];

        public HostProcess? Process { get; set; }

        public async Task RunAsync(IActorClient actors)
        {
            await foreach (var next in actors.WatchAsync<Channel, Bulletin>(channel, _position, default).ConfigureAwait(false))
            {
                Seen.Add(next.Event.Text);
                _position = next.Position;
            }
        }
    }
}
