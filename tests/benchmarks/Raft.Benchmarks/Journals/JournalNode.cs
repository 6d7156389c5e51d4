using System.CommandLine;
using System.Diagnostics;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Hosting;
using Raft.Actors.Persistence;
using Raft.Benchmarks.Processes;

namespace Raft.Benchmarks.Journals;

/// <summary><c>journal-node</c>: a <see cref="Worker"/> with persistent actors. Each request persists one event.</summary>
internal static class JournalNode
{
    public const string Name = "journal-node";
    public const string OnPostgres = "PostgreSQL";

    /// <summary>The order to persist thousands of events in one actor. The answer is the live heap in bytes.</summary>
    public const string Fill = "fill";

    /// <summary>The order to recover that actor. The answer is its events and the milliseconds.</summary>
    public const string Replay = "replay";

    /// <summary>The order to take a snapshot of the group. The answer is the milliseconds.</summary>
    public const string Snapshot = "snapshot";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public static Command Create()
    {
        var (system, data) = (new Argument<string>("system"), new Argument<string>("data"));
        var (node, port) = (new Argument<int>("node"), new Argument<int>("first-port"));
        var command = new Command(Name, "A node of 'persistence', which starts it.") { system, node, port, data };
        command.Hidden = true;
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var builder = parsed.GetValue(system) == OnPostgres
                ? WithPostgres(parsed.GetValue(data)!)
                : ServiceHost.Builder(parsed.GetValue(node), parsed.GetValue(port), parsed.GetValue(data)!, (akka, join) =>
                    akka.WithRaftPersistence(persistence => persistence.Raft = join));
            using var host = builder.Build();
            await host.StartAsync(cancellationToken);
            await ServeAsync(host.Services.GetRequiredService<ActorSystem>(), parsed.GetValue(node));
        });
        return command;
    }

    private static HostApplicationBuilder WithPostgres(string connection)
    {
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Services.AddAkka("benchmark", akka => akka.WithDefaultSqlPlugins(connection));
        return builder;
    }

    /// <summary>Each caller in flight has an actor of its own.</summary>
    private static Task ServeAsync(ActorSystem system, int node)
    {
        var idle = Channel.CreateUnbounded<IActorRef>();
        var count = 0;
        IActorRef Open(string name) => system.ActorOf(Props.Create(() => new Writer($"{name} of {node}")));
        return Worker.ServeAsync(
            async (_, _) =>
            {
                if (!idle.Reader.TryRead(out var actor)) actor = Open($"actor {Interlocked.Increment(ref count)}");
                await actor.Ask<long>(1, Patience);
                idle.Writer.TryWrite(actor);
            },
            async (order, numbers) =>
            {
                var clock = Stopwatch.StartNew();
                if (order == Snapshot)
                {
                    await RaftGroups.Get(system).GetGroup().TakeSnapshotAsync(Patience);
                    return [clock.ElapsedMilliseconds];
                }

                var actor = Open("large");
                var events = await actor.Ask<long>(0, Patience);
                if (order == Replay) return [events, clock.ElapsedMilliseconds];
                for (; events < numbers[0]; events += 400) await actor.Ask<long>(400, Patience);
                return [GC.GetTotalMemory(forceFullCollection: true)];
            });
    }

    /// <summary>Persists a number of events, and answers with its sequence number.</summary>
    private sealed class Writer(string id) : UntypedPersistentActor
    {
        public override string PersistenceId => id;

        protected override void OnRecover(object message)
        {
        }

        protected override void OnCommand(object message)
        {
            if (message is 1)
            {
                Persist(Load.Payload, _ => Sender.Tell(LastSequenceNr));
                return;
            }

            PersistAll(Enumerable.Repeat(Load.Payload, (int)message), _ => { });
            DeferAsync(message, _ => Sender.Tell(LastSequenceNr));
        }
    }
}
