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
    public void Once_a_snapshot_has_begun_to_replace_the_state_they_need_their_own()
    {
        var sum = Get("ann").AskAsync(CountAfter(_ => Gate.Task));

        Fixtures.MachineExtensions.RestoreFrom(Bank.Machine, Bank);
        OpenGate();

        Assert.Equal(("2", 2), (Now(sum), Node.Queries));
    }

    private Look CountAfter(Func<ActorContext, Task> first) => new(Script(async (_, context) =>
    {
        await first(context);
        return $"{await context.Get<Worker>("bob").AskAsync(new GetCount())}";
    }));
}
