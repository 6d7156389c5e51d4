using Raft.Actors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Queries that a query awaits in its own group.</summary>
public sealed class SharedReadTests : WorkerTests
{
    public SharedReadTests() => Now(Get("bob").AskAsync(new Add(2)));

    [Fact]
    public void They_share_its_confirmation_at_any_depth()
    {
        var inner = CountAfter(_ => Task.CompletedTask);

        var sum = Get("ann").AskAsync(CountAfter(context => context.Get<Worker>("cat").AskAsync(inner)));

        Assert.Equal(("2", 1), (Now(sum), Node.Queries));
    }

    [Fact]
    public void A_stale_query_has_no_confirmation_to_share() => Assert.Equal(
        ("2", 2), (Now(Get("ann").AskAsync(CountAfter(_ => Task.CompletedTask), ReadConsistency.Stale)), Node.Queries));

    [Fact]
    public void After_a_callee_has_read_elsewhere_they_need_their_own()
    {
        var inner = new Look(Script(async (_, context) =>
            $"{await context.Get<Worker>("bob").AskAsync(new GetCount(), ReadConsistency.Lease)}"));

        var sum = Get("ann").AskAsync(CountAfter(context => context.Get<Worker>("cat").AskAsync(inner)));

        Assert.Equal(("2", 3), (Now(sum), Node.Queries));
    }

    [Fact]
    public void One_through_the_client_of_the_application_needs_its_own_because_it_may_serve_a_later_request()
    {
        var count = Get("ann").AskAsync(new Look(Script(async (_, _) => $"{await Get("bob").AskAsync(new GetCount())}")));

        Assert.Equal(("2", 2), (Now(count), Node.Queries));
    }

    [Fact]
    public void Parallel_ones_share_it_too()
    {
        var sum = Get("ann").AskAsync(CountAfter(context => Task.WhenAll(
            context.Get<Worker>("bob").AskAsync(new GetCount()), context.Get<Worker>("cat").AskAsync(new GetCount()))));

        Assert.Equal(("2", 1), (Now(sum), Node.Queries));
    }

    [Fact]
    public void After_a_wait_for_anything_else_they_need_their_own_because_that_may_have_written()
    {
        var sum = Get("ann").AskAsync(CountAfter(_ => Gate.Task));

        OpenGate();

        Assert.Equal(("2", 2), (Now(sum), Node.Queries));
    }

    [Fact]
    public void After_a_task_has_gone_on_elsewhere_they_need_their_own_even_if_it_has_ended_before_it_is_awaited()
    {
        var sum = Get("ann").AskAsync(CountAfter(_ =>
        {
            var elsewhere = new Thread(() => { });
            elsewhere.Start();
            elsewhere.Join();
            return Task.CompletedTask;
        }));

        Assert.Equal(("2", 2), (Now(sum), Node.Queries));
    }

    [Fact]
    public void One_that_is_asked_outside_the_synchronization_context_of_its_handler_needs_its_own()
    {
        var count = Get("ann").AskAsync(new Look(Script(async (_, context) =>
        {
            SynchronizationContext.SetSynchronizationContext(Node);
            return $"{await context.Get<Worker>("bob").AskAsync(new GetCount())}";
        })));

        Assert.Equal(("2", 2), (Now(count), Node.Queries));
    }

    [Fact]
    public void Once_a_snapshot_has_begun_to_replace_the_state_they_need_their_own()
    {
        var sum = Get("ann").AskAsync(CountAfter(_ =>
        {
            Node.Post(() => Fixtures.MachineExtensions.RestoreFrom(Bank.Machine, Bank));
            return Task.CompletedTask;
        }));

        Assert.Equal(("2", 2), (Now(sum), Node.Queries));
    }

    private Look CountAfter(Func<ActorContext, Task> first) => new(Script(async (_, context) =>
    {
        await first(context);
        return $"{await context.Get<Worker>("bob").AskAsync(new GetCount())}";
    }));
}
