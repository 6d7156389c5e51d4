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
    public void Competing_writers_never_share_a_sequence_number_and_recoveries_miss_nothing() =>
        Simulate(() => new Writers(), FaultOptions.All, seeds: 6);

    [Fact]
    public void Live_queries_get_every_event_once_and_in_order() =>
        Simulate(() => new Followers(maxDelay: TimeSpan.MaxValue), FaultOptions.All, seeds: 6);

    [Fact]
    public void A_write_ends_the_wait_of_the_live_queries_that_it_concerns() =>
        Simulate(() => new Followers(maxDelay: TimeSpan.FromMilliseconds(300)), FaultOptions.None, seeds: 1);

    [Fact]
    public void The_same_holds_with_the_events_in_state_stores()
    {
        Simulate(() => new Writers(), FaultOptions.All, seeds: 6, hasStores: true);
        Simulate(() => new Followers(maxDelay: TimeSpan.MaxValue), FaultOptions.All, seeds: 6, hasStores: true);
    }

    private static void Simulate(Func<Workload> workload, FaultOptions faults, int seeds, bool hasStores = false)
    {
        var options = new SimulationOptions
        {
            Nodes = 3,
            Faults = faults,
            Duration = TimeSpan.FromSeconds(15),
            ThinkTime = TimeSpan.FromMilliseconds(100),
            Workload = workload,
            HasStateStores = hasStores,
        };

        var report = new Simulator(options).Run(new SeedRange(1, seeds), parallelism: 1);

        Assert.All(report.Failures, run => Assert.Fail($"seed {run.Seed}: {run.Violation}"));
        Assert.InRange(report.Committed, 100, long.MaxValue);
    }

    private static Page? PageOf(Call call) => call is { Outcome: OperationOutcome.Done, Request.Kind: RequestType.Query }
        ? Page.Parser.ParseFrom(call.Result.Span)
        : null;

    private static Append? StoredBy(Call call) =>
        call is { Outcome: OperationOutcome.Done, Request.Tag: Operation { Append: { } append } }
        && Results.Parser.ParseFrom(call.Result.Span).Operations[0].Outcome == Outcome.Done
            ? append
            : null;

    private static void Require(bool holds, string otherwise)
    {
        if (!holds) throw new ViolationException(new Violation("one history", "Akka.Persistence", "writes ended", otherwise));
    }

    /// <summary>Clients recover, write and delete as incarnations of one persistent actor.</summary>
    private sealed class Writers : Workload
    {
        private readonly Dictionary<int, long> _highest = [];

        public override IStateMachine CreateStateMachine() => new PersistenceMachine();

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
    }

    /// <summary>
    /// The first three clients follow all events, a tag and a persistence id in pages of three. The others write to that id and
    /// to one of their own.
    /// </summary>
    /// <param name="maxDelay">How long a read may go on waiting after a write that concerns it was acknowledged.</param>
    private sealed class Followers(TimeSpan maxDelay) : Workload
    {
        private static readonly (Selection, string)[] Followed =
            [(Selection.AllEvents, ""), (Selection.ByTag, "red"), (Selection.ByPersistenceId, "shared")];

        private readonly long[] _positions = new long[Followed.Length];
        private long _written;

        public override IStateMachine CreateStateMachine() => new PersistenceMachine();

        public override Request NextRequest(int client, Random random)
        {
            if (client < Followed.Length)
            {
                var read = new Read { After = _positions[client], To = long.MaxValue, Max = 3, Waits = true };
                (read.Selection, read.Name) = Followed[client];
                return new(RequestType.Query, new Protocol.Request { Read = read }.ToByteArray(), "follow", read);
            }

            var append = new Append { PersistenceId = random.Next(3) == 0 ? "shared" : $"{client}", After = _written };
            for (var left = random.Next(1, 5); left > 0; left--)
                append.Events.Add(new Event { SequenceNr = ++_written, Tags = { random.Next(10) == 0 ? "red" : "blue" } });
            append.Through = _written;
            var operation = new Operation { Append = append };
            return new(RequestType.Command, new Command { Operations = { operation } }.ToByteArray(), "write", operation);
        }

        public override void OnReturned(Call operation)
        {
            if (PageOf(operation) is { } page) _positions[operation.Client] = page.Position;
        }

        public override long Verify(IReadOnlyList<Call> history)
        {
            foreach (var call in history)
            {
                if (call.Request.Tag is not Read read) continue;
                var news = history.SelectMany(write => Concerning(read, write)).Where(e => e.Position > read.After).ToArray();
                var known = news.Min(e => e.Write.ReturnedAt);
                var delay = call.ReturnedAt - (known < call.InvokedAt ? call.InvokedAt : known);
                Require(!(delay > maxDelay), "a read went on waiting after a write");
                if (PageOf(call) is not { } page) continue;
                var isOfId = read.Selection == Selection.ByPersistenceId;
                long[] positions = [read.After, .. page.Rows.Select(row => isOfId ? row.Number : row.Id), page.Position + 1];
                Require(positions.SequenceEqual(positions.Distinct().Order()), "a page is out of order");
                foreach (var (_, position, number) in news)
                    Require(position > page.Position || page.Rows.Any(row => row.Number == number), "an event was passed over");
            }

            return history.Count;
        }

        internal override bool MayWait(Request request) => request.Tag is Read;

        /// <summary>Sequence numbers are unique among all persistence ids here.</summary>
        private static IEnumerable<(Call Write, long Position, long Number)> Concerning(Read read, Call write)
        {
            if (StoredBy(write) is not { } append) yield break;
            var shift = Results.Parser.ParseFrom(write.Result.Span).Operations[0].Value - append.Through;
            foreach (var added in append.Events)
            {
                if (read.Selection == Selection.AllEvents || added.Tags.Contains(read.Name))
                    yield return (write, added.SequenceNr + shift, added.SequenceNr);
                else if (append.PersistenceId == read.Name) yield return (write, added.SequenceNr, added.SequenceNr);
            }
        }
    }
}
