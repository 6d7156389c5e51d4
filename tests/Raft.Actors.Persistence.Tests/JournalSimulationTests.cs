using Google.Protobuf;
using Raft.Actors.Persistence.Protocol;
using Raft.Actors.Persistence.State;
using Raft.Actors.StateMachines;
using Raft.Simulation;
using Raft.Simulation.Faults;
using Raft.Simulation.Workloads;
using Xunit;
using Call = Raft.Simulation.Workloads.Operation;
using Operation = Raft.Actors.Persistence.Protocol.Operation;
using Request = Raft.Simulation.Workloads.Request;

namespace Raft.Actors.Persistence.Tests;

[Trait(Lane.Name, Lane.Soak)]
public sealed class JournalSimulationTests
{
    [Fact]
    public void Competing_writers_never_share_a_sequence_number_and_recoveries_miss_nothing()
    {
        var options = new SimulationOptions
        {
            Nodes = 3,
            Faults = FaultOptions.All,
            Duration = TimeSpan.FromSeconds(15),
            ThinkTime = TimeSpan.FromMilliseconds(100),
            Workload = () => new Writers(),
        };

        var report = new Simulator(options).Run(new SeedRange(1, 6), parallelism: 1);

        Assert.All(report.Failures, run => Assert.Fail($"seed {run.Seed}: {run.Violation}"));
        Assert.InRange(report.Committed, 100, long.MaxValue);
    }

    /// <summary>Clients recover, write and delete as incarnations of one persistent actor.</summary>
    private sealed class Writers : Workload
    {
        private readonly Dictionary<int, long> _highest = [];

        public override IStateMachine CreateStateMachine() => new PersistenceMachine("");

        public override Request NextRequest(int client, Random random)
        {
            if (!_highest.Remove(client, out var after))
            {
                var read = new Read { Selection = Selection.ByPersistenceId, Name = "a", To = long.MaxValue, Max = 1000 };
                return new(RequestType.Query, new Protocol.Request { Read = read }.ToByteArray(), "recover");
            }

            var append = new Append { PersistenceId = "a", After = after, Through = after + 2 };
            append.Events.Add([new Event { SequenceNr = after + 1, Tags = { "t" } }, new Event { SequenceNr = after + 2 }]);
            var operation = random.Next(5) == 0
                ? new Operation { DeleteEvents = new DeleteEvents { PersistenceId = "a", To = after } }
                : new Operation { Append = append };
            return new(RequestType.Command, new Command { Operations = { operation } }.ToByteArray(), "write", operation);
        }

        public override void OnReturned(Call operation)
        {
            if (PageOf(operation) is { } page) _highest[operation.Client] = page.End;
            if (StoredBy(operation) is { } append) _highest[operation.Client] = append.Through;
        }

        public override long Verify(IReadOnlyList<Call> history)
        {
            var stored = history.Where(call => StoredBy(call) is not null).ToArray();
            Require(stored.DistinctBy(call => StoredBy(call)!.After).Count() == stored.Length, "two writes have one number");
            foreach (var call in history)
            {
                if (PageOf(call) is not { } page) continue;
                var acknowledged = stored.Where(write => write.Returned < call.Invoked).Max(write => StoredBy(write)?.Through);
                var deleted = history.Where(other => other.Invoked < call.Returned)
                    .Max(other => (other.Request.Tag as Operation)?.DeleteEvents?.To) ?? 0;
                Require(page.End >= (acknowledged ?? 0), "a recovery has missed an acknowledged write");
                Require(page.Rows.Count(row => row.Number > deleted) == Math.Max(0, page.End - deleted), "events are missing");
            }

            return history.Count;
        }

        private static Page? PageOf(Call call) =>
            call is { Outcome: OperationOutcome.Done, Request.Tag: null } ? Page.Parser.ParseFrom(call.Result.Span) : null;

        private static Append? StoredBy(Call call) =>
            call is { Outcome: OperationOutcome.Done, Request.Tag: Operation { Append: { } append } }
            && Results.Parser.ParseFrom(call.Result.Span).Operations[0].Outcome == Outcome.Done
                ? append
                : null;

        private static void Require(bool holds, string otherwise)
        {
            if (!holds) throw new ViolationException(new Violation("one history", "Akka.Persistence", "writes ended", otherwise));
        }
    }
}
