using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.StateMachines.KeyValue;
using Xunit;

namespace Raft.Architecture.Tests;

/// <summary>Two nodes on Akka.Remote that have elected a leader and served a read, with mailboxes that keep a record.</summary>
public sealed class ObservedCluster : IAsyncLifetime
{
    private static readonly ConcurrentQueue<Envelope> Envelopes = new();
    private static readonly SemaphoreSlim Arrivals = new(0);

    private readonly List<ActorSystem> _systems = [];

    /// <summary>Whether a node's mailbox has got such a message, or gets one in time.</summary>
    public static async Task<bool> ReceivesAsync(Func<Envelope, bool> isIt)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (!Envelopes.Any(isIt) && !patience.IsCancellationRequested)
            await Arrivals.WaitAsync(patience.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Envelopes.Any(isIt);
    }

    public async Task InitializeAsync()
    {
        var port = RaftProcess.FreePorts(2);
        RaftGroup[] groups = [Start(0, port), Start(1, port)];
        await using var client = groups[0].CreateClient();
        await new KeyValueClient(client).GetAsync("key");
    }

    public Task DisposeAsync() => Task.WhenAll(_systems.Select(system => system.Terminate()));

    private static bool IsNode(IActorRef actor) => actor.Path.Elements is ["user", "raft-default", "node"];

    private RaftGroup Start(int node, int firstPort)
    {
        var config = ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              actor.provider = remote
              actor.mailbox.unbounded-deque-based.mailbox-type = "{{typeof(Mailbox).AssemblyQualifiedName}}"
              remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{firstPort + node}}, maximum-frame-size = 1MiB }
            }
            raft {
              node-id = n{{node + 1}}
              members = ["n1=127.0.0.1:{{firstPort}}", "n2=127.0.0.1:{{firstPort + 1}}"]
              allow-in-memory-journal = on
              client.request-timeout = 60s
            }
            """).WithFallback(RaftConfig.Reference);
        var system = ActorSystem.Create("raft", config);
        _systems.Add(system);
        return RaftGroup.Start(system, new RaftSettings(system.Settings.Config), () => new KeyValueStore());
    }

    private sealed class Mailbox(Settings settings, Config config) : MailboxType(settings, config), IProducesMessageQueue<Queue>
    {
        public override IMessageQueue Create(IActorRef owner, ActorSystem system) => new Queue();
    }

    private sealed class Queue : UnboundedDequeMessageQueue, IMessageQueue
    {
        void IMessageQueue.Enqueue(IActorRef receiver, Envelope envelope)
        {
            Enqueue(receiver, envelope);
            if (!IsNode(receiver)) return;
            Envelopes.Enqueue(envelope);
            Arrivals.Release();
        }
    }
}
