using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;
using static Raft.ReplicatedActors.Tests.Shapes.Deployments;

namespace Raft.ReplicatedActors.Tests.Shapes;

/// <summary>Arguments and results between a build and the next one, which has further parameters and other results.</summary>
public sealed class ArgumentTests
{
    private const string Lacks = "Refund has no IsDryRun in this build";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_leader_refuses_a_new_parameter_without_a_default_before_anything_runs(bool isDryRun)
    {
        using var builds = new Builds<Old.Till, New.Till>();

        Fails.With<ActorFailedException>(Lacks, () => Now(builds.Till.AskAsync(new New.Refund(100, isDryRun))));
        Fails.With<ActorFailedException>("Count has no Since", () => Now(builds.Till.AskAsync(new New.Count(Since: 1))));
        Assert.Empty(builds.Leader.Machine.Actors);
    }

    [Fact]
    public void It_takes_a_new_optional_parameter_only_with_a_default_that_is_empty()
    {
        using var builds = new Builds<Old.Till, New.Till>();

        Assert.Equal(5, Now(builds.Till.AskAsync(new New.Pay(5))));
        Assert.Equal(5, Now(builds.Till.AskAsync(new New.Count())));
        Assert.All<New.Pay>(
            [
                new(5, Notifies: true), new(5, Note: "a"), new(5, Limit: null), new(5) { Tags = ["a"] },
                new(5) { Currency = "USD" },
            ],
            pay => Fails.With<ActorFailedException>("Pay has no", () => Now(builds.Till.AskAsync(pay))));
    }

    [Fact]
    public void It_refuses_any_other_default_and_also_the_empty_value_then()
    {
        using var builds = new Builds<Old.Till, Dry.Till>();

        Fails.With<ActorFailedException>(Lacks, () => Now(builds.Till.AskAsync(new Dry.Refund(100))));
        Fails.With<ActorFailedException>(Lacks, () => Now(builds.Till.AskAsync(new Dry.Refund(100, IsDryRun: false))));
        Fails.With<ActorFailedException>("Pay has no Mode", () => Now(builds.Till.AskAsync(new Dry.Pay(5))));
        Fails.With<ActorFailedException>("Pay has no Mode", () => Now(builds.Till.AskAsync(new Dry.Pay(5) { Mode = null })));
        Assert.Empty(builds.Leader.Machine.Actors);
    }

    [Fact]
    public void A_result_whose_tuple_has_other_names_is_refused()
    {
        using var builds = new Builds<Old.Till, New.Till>();

        Fails.With<ActorDefinitionException>(
            "has stored Debit where it now has Credit", () => Now(builds.Till.AskAsync(new Sides())));
        Fails.With<ActorDefinitionException>("has stored Debit where", () => Now(builds.Till.AskAsync(new AllSides())));
        Assert.Equal((1, 2, null), Now(builds.Till.AskAsync(new Bounds())));
    }

    [Fact]
    public void A_tuple_that_had_no_names_is_read_by_position()
    {
        using var builds = new Builds<Dry.Till, New.Till>();

        Assert.Equal((1, 2, null), Now(builds.Till.AskAsync(new Sides())));
    }

    [Fact]
    public void A_new_leader_gives_an_old_caller_the_default_values()
    {
        using var builds = new Builds<New.Till, Old.Till>();

        Assert.Equal(5, Now(builds.Till.AskAsync(new Old.Pay(5))));
    }

    [Fact]
    public void A_call_that_is_too_large_for_its_shape_is_refused_all_the_same()
    {
        using var builds = new Builds<Old.Till, New.Till>();
        Now(builds.Till.AskAsync(new New.Pay(1)));
        builds.Leader.MaxCommandBytes = 1150;

        var pay = new New.Pay(5, Note: new string('a', 1000));

        Fails.With<ActorFailedException>("Pay has no", () => Now(builds.Till.AskAsync(pay)));
    }

    [Fact]
    public void The_refusal_is_not_a_decision_which_an_idempotency_key_would_keep()
    {
        using var builds = new Builds<Old.Till, New.Till>();
        Now(builds.Till.AskAsync(new New.Pay(1)));
        var before = Now(builds.Leader.QueryAsync(Overview, ReadConsistency.Stale, default)).AppliedIndex;
        builds.Leader.Node.NextKey = "key";

        Fails.With<ActorFailedException>(
            Outcomes.KeyIsUnused, () => Now(builds.Till.AskAsync(new New.Refund(100, IsDryRun: true), new IdempotencyKey("a"))));
        Assert.Equal(before, Now(builds.Leader.QueryAsync(Overview, ReadConsistency.Stale, default)).AppliedIndex);
    }

    [Fact]
    public async Task A_stored_message_whose_parameter_is_gone_waits_until_a_build_has_it_or_gives_it_up()
    {
        using var group = new Deployments();
        group.Deploy<New.Till>();
        group.Tell<New.Till>(new New.Schedule());
        var sender = group.Bank;
        group.Deploy<Old.Till>();
        sender.Now += TimeSpan.FromHours(1);
        await sender.DeliverAsync(to: group.Bank);
        group.Pass(TimeSpan.FromHours(1));

        Assert.Contains(group.Bank.Warnings, why => why.Contains(Lacks));
        Assert.Equal(1, Assert.Single(group.Bank.Machine.Inboxes.Counts).Waiting);
        Assert.Equal(0, Now(group.Bank.Actors.Get<Old.Till>("ann").AskAsync(new Old.Count())));

        group.Deploy<Last.Till>();
        Assert.Equal(100, Now(group.Bank.Actors.Get<Last.Till>("ann").AskAsync(new Old.Count())));
    }

    [Fact]
    public async Task An_effect_with_a_member_that_its_receiver_lacks_is_not_delivered()
    {
        using var group = new Deployments();
        group.Deploy<New.Till>();
        group.Tell<New.Till>(new New.Send());
        var sender = group.Bank;
        group.Deploy<Old.Till>(actors => actors.Deliver<Old.Letter>((_, _, _) => Task.CompletedTask));

        var failure = await Assert.ThrowsAsync<ActorDefinitionException>(() => sender.DeliverAsync(to: group.Bank));

        Assert.Contains("Letter has no IsDraft", failure.Message);
    }

    [Fact]
    public void A_result_that_the_caller_would_misread_throws_and_says_that_the_command_took_effect()
    {
        using var builds = new Builds<Old.Till, New.Till>();

        Fails.With<ActorDefinitionException>(
            "Close has taken effect, but this build would misread its result: Total.Euros is gone and Cents is new",
            () => Now(builds.Till.AskAsync(new New.Close())));
        Fails.With<ActorDefinitionException>(
            "misread the answer to Rank: ShiftedPlan has stored Banned as 2", () => Now(builds.Till.AskAsync(new New.Rank())));
        Assert.Equal(-1, Now(builds.Till.AskAsync(new New.Count())));
    }

    [Fact]
    public void A_result_may_have_more_or_fewer_members_than_the_caller_knows()
    {
        using var older = new Builds<Old.Till, New.Till>();
        using var newer = new Builds<New.Till, Old.Till>();

        Assert.Equal(new New.Summary(1), Now(older.Till.AskAsync(new New.Sum())));
        Assert.Equal(new Old.Summary(1), Now(newer.Till.AskAsync(new Old.Sum())));
    }

    [Fact]
    public void An_answer_has_the_shape_of_its_result_only_if_another_build_may_read_it()
    {
        using var bank = new Bank(actors => actors.Add<Old.Till>(), decides: true);

        Assert.Empty(AnswerOf(bank, key: null).ResultShape);
        Assert.NotEmpty(AnswerOf(bank, new IdempotencyKey("a")).ResultShape);
        Assert.NotEmpty(AnswerOf(bank, key: null, caller: "Till/bob").ResultShape);
    }

    [Fact]
    public void A_recorded_answer_is_checked_by_the_build_that_repeats_its_handler()
    {
        using Bank first = new(actors => actors.Add<Old.Till>(), decides: true), next = new(actors => actors.Add<New.Till>());
        var recorded = Outcomes.ResultOf(AnswerOf(first, key: null, caller: "Till/bob"));

        Assert.Equal(new(3), first.Catalog.Shapes.Results.Read<Old.Total>(recorded, new Old.Close()));
        Fails.With<ActorDefinitionException>("is gone", () => next.Catalog.Shapes.Results.Read<New.Total>(recorded, new Show()));
    }

    private static byte[] Overview => new ActorQuery { Overview = new Empty() }.ToByteArray();

    private static Outcome AnswerOf(Bank bank, IdempotencyKey? key, string? caller = null)
    {
        var command = bank.Catalog.NewCommand();
        command.Call = bank.Catalog.CallOf(bank.Catalog.KindOf(typeof(Old.Till)), "ann", new Old.Close(), key);
        if (caller is not null) command.Call.Chain.Add(caller);
        return Outcomes.Parse(Now(bank.ProposeAsync(command.ToByteArray(), default)).Result);
    }

    private sealed class Builds<TLeader, TCaller> : IDisposable
        where TLeader : ReplicatedActor
        where TCaller : ReplicatedActor
    {
        private readonly Bank _caller;

        public Builds() => _caller = new(actors => actors.Add<TCaller>(), groups: [Leader]);

        public Bank Leader { get; } = new(actors => actors.Add<TLeader>(), decides: true);

        public ActorHandle<TCaller> Till => _caller.Actors.Get<TCaller>("ann");

        public void Dispose()
        {
            _caller.Dispose();
            Leader.Dispose();
        }
    }

    /// <summary>Without the array, a caller in the same process would get the very value.</summary>
    internal sealed record Sides : IQuery<(int, int, int[]?)>;

    internal sealed record AllSides : IQuery<List<(int, int)>>;

    internal sealed record Bounds : IQuery<(int, int, int[]?)>;

    internal static class Old
    {
        [StoredName("Refund")]
        internal sealed record Refund(int Amount) : ICommand<int>;

        [StoredName("Pay")]
        internal sealed record Pay(int Amount) : ICommand<int>;

        [StoredName("Count")]
        internal sealed record Count : IQuery<int>;

        [StoredName("Close")]
        internal sealed record Close : ICommand<Total>;

        [StoredName("Rank")]
        internal sealed record Rank : IQuery<Plan>;

        [StoredName("Sum")]
        internal sealed record Sum : IQuery<Summary>;

        [StoredName("Letter")]
        internal sealed record Letter(string To);

        [StoredName("Total")]
        internal sealed record Total(int Euros);

        internal sealed record Summary(int Sales);

        [StoredName("Till")]
        internal sealed class Till : ReplicatedActor<int>
        {
            public int Handle(Refund refund) => State += refund.Amount;

            public int Handle(Pay pay) => State += pay.Amount;

            public int Handle(Count count) => State;

            public Total Handle(Close close) => new(4 + (State = -1));

            public Plan Handle(Rank rank) => Plan.Banned;

            public Summary Handle(Sum sum) => new(1);

            public (int Debit, int Credit, int[]?) Handle(Sides sides) => (1, 2, null);

            public List<(int Debit, int Credit)> Handle(AllSides sides) => [(1, 2)];

            public (int Min, int Max, int[]?) Handle(Bounds bounds) => (1, 2, null);
        }
    }

    internal static class New
    {
        [StoredName("Refund")]
        internal sealed record Refund(int Amount, bool IsDryRun) : ICommand<int>;

        [StoredName("Pay")]
        internal sealed record Pay(int Amount, bool Notifies = false, string? Note = null, int? Limit = 0, Plan Plan = default)
            : ICommand<int>
        {
            public string[] Tags { get; init; } = [];

            public string Currency { get; init; } = "";
        }

        [StoredName("Count")]
        internal sealed record Count(int Since = 0) : IQuery<int>;

        [StoredName("Close")]
        internal sealed record Close : ICommand<Total>;

        [StoredName("Rank")]
        internal sealed record Rank : IQuery<ShiftedPlan>;

        [StoredName("Sum")]
        internal sealed record Sum : IQuery<Summary>;

        internal sealed record Schedule : ICommand;

        internal sealed record Send : ICommand;

        [StoredName("Letter")]
        internal sealed record Letter(string To, bool IsDraft = false);

        [StoredName("Total")]
        internal sealed record Total(int Cents);

        internal sealed record Summary(int Sales, int Returns = 0);

        [StoredName("Till")]
        internal sealed class Till : ReplicatedActor<int>
        {
            public int Handle(Refund refund) => refund.IsDryRun ? State : State += refund.Amount;

            public int Handle(Pay pay) => pay is { Notifies: false, Limit: 0 } ? State += pay.Amount : 0;

            public int Handle(Count count) => State;

            public Total Handle(Close close) => new(300);

            public ShiftedPlan Handle(Rank rank) => ShiftedPlan.Banned;

            public Summary Handle(Sum sum) => new(1, Returns: 2);

            public (int Credit, int Debit, int[]?) Handle(Sides sides) => (2, 1, null);

            public List<(int Credit, int Debit)> Handle(AllSides sides) => [(2, 1)];

            public (int Min, int Max, int[]?) Handle(Bounds bounds) => (1, 2, null);

            public void Handle(Schedule schedule, ActorContext context) =>
                context.Remind("refund", TimeSpan.FromMinutes(1), new Refund(100, IsDryRun: false));

            public void Handle(Send send, ActorContext context) => context.Emit(new Letter("ann", IsDraft: true));
        }
    }

    internal static class Dry
    {
        [StoredName("Refund")]
        internal sealed record Refund(int Amount, bool IsDryRun = true) : ICommand<int>;

        [StoredName("Pay")]
        internal sealed record Pay(int Amount) : ICommand<int>
        {
            public string? Mode { get; init; } = "dry";
        }

        [StoredName("Till")]
        internal sealed class Till : ReplicatedActor<int>
        {
            public int Handle(Refund refund) => State;

            public int Handle(Pay pay) => State;

            public (int, int, int[]?) Handle(Sides sides) => (1, 2, null);
        }
    }

    internal static class Last
    {
        [StoredName("Refund"), FormerMember("IsDryRun")]
        internal sealed record Refund(int Amount) : ICommand<int>;

        [StoredName("Till")]
        internal sealed class Till : ReplicatedActor<int>
        {
            public int Handle(Refund refund) => State += refund.Amount;

            public int Handle(Old.Count count) => State;
        }
    }
}
