using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.Storage;
using Xunit;
using static Raft.ReplicatedActors.Tests.Shapes.Deployments;

namespace Raft.ReplicatedActors.Tests.Shapes;

public sealed class DeployTests : IDisposable
{
    private const string Renamed = "The stored state of Customer would be misread: RenamedState.Points is gone and Credit is new";
    private const string Shifted = "Plan has stored Banned as 2, which is now ShiftedPlan.Paid";

    private readonly Deployments _group = new();

    [Fact]
    public void A_build_that_would_misread_a_state_says_so_before_any_call()
    {
        _group.Gain<FirstCustomer>(100);

        _group.Deploy<RenamedCustomer>();

        Assert.StartsWith(Renamed, Assert.Single(_group.Bank.Warnings));
        Assert.StartsWith(Renamed, Assert.Single(Now(_group.Bank.Inspector.GetOverviewAsync()).Misread));
    }

    [Fact]
    public void It_leaves_those_actors_alone_and_serves_others()
    {
        _group.Gain<FirstCustomer>(100);
        _group.Deploy<RenamedCustomer>();

        Assert.StartsWith(Renamed, Assert.Throws<ActorFailedException>(() => _group.Show<RenamedCustomer>()).Message);
        Assert.StartsWith(Renamed, Assert.Throws<ActorFailedException>(() => _group.Gain<RenamedCustomer>(5)).Message);
        Assert.StartsWith(Renamed, Assert.Throws<ActorFailedException>(() => _group.Tell<RenamedCustomer>(new Ignore())).Message);
        Assert.Equal("0 Free", _group.Show<RenamedCustomer>("bob"));

        _group.Deploy<FirstCustomer>();
        Assert.Equal("100 Free", _group.Show<FirstCustomer>());
    }

    [Fact]
    public void A_handler_that_does_not_look_at_the_state_can_delete_such_an_actor()
    {
        _group.Gain<FirstCustomer>(100);
        _group.Deploy<RenamedCustomer>();

        _group.Tell<RenamedCustomer>(new Leave());

        Assert.Null(_group.Stored());
        Assert.Empty(Now(_group.Bank.Inspector.GetOverviewAsync()).Misread);
        Assert.Equal(5, _group.Gain<RenamedCustomer>(5));
    }

    [Fact]
    public void A_reminder_of_such_an_actor_waits_for_the_rollback()
    {
        _group.Tell<FirstCustomer>(new Announce(Plan.Paid));
        _group.Deploy<RenamedCustomer>(actors => actors.Retry<RenamedCustomer>(RetryPolicy.Never));
        _group.Pass(TimeSpan.FromHours(1));

        _group.Deploy<FirstCustomer>();

        Assert.Equal("0 Paid", _group.Show<FirstCustomer>());
    }

    [Fact]
    public void A_member_that_is_added_after_another_was_removed_is_not_taken_for_its_new_name()
    {
        _group.Gain<FirstCustomer>(100);
        _group.Pass(TimeSpan.FromDays(1));
        _group.Deploy<PointlessCustomer>();

        _group.Deploy<RenamedCustomer>();

        Assert.Empty(_group.Bank.Warnings);
        Assert.Equal("0 Free", _group.Show<RenamedCustomer>());
    }

    [Fact]
    public void While_a_rename_is_open_no_actor_is_stored_in_a_shape_that_a_rollback_would_hold()
    {
        _group.Gain<FirstCustomer>(100);
        _group.Deploy<RenamedCustomer>();

        Assert.Throws<ActorFailedException>(() => _group.Gain<RenamedCustomer>(1, "bob"));

        _group.Deploy<FirstCustomer>();
        Assert.Equal(1, _group.Gain<FirstCustomer>(1, "bob"));
    }

    [Fact]
    public void A_build_that_lacks_the_class_of_stored_actors_says_so()
    {
        _group.Gain<FirstCustomer>(100);

        _group.Deploy<Fixtures.Room>();

        Assert.Collection(
            _group.Bank.Warnings,
            lacking => Assert.Contains("[StoredName(\"Customer\")]", lacking),
            added => Assert.EndsWith("give it [StoredName(\"Customer\")]; if not, [StoredName(\"Room\")].", added));
    }

    [Fact]
    public async Task Stored_messages_and_reminders_that_would_be_misread_wait_for_a_build_that_reads_them()
    {
        _group.Tell<FirstCustomer>(new Announce(Plan.Banned));
        _group.Deploy<ShiftedCustomer>();
        Assert.Contains(_group.Bank.Warnings, why => why.StartsWith("The message Choose to Customer") && why.Contains(Shifted));

        _group.First.Now = TimeSpan.FromHours(1);
        await _group.First.DeliverAsync(to: _group.Bank);
        _group.Pass(TimeSpan.FromHours(1));

        Assert.Equal(3, Assert.Single(_group.Bank.Machine.Inboxes.Counts).Waiting);
        Assert.Equal(["0 Free", "0 Free"], [_group.Show<ShiftedCustomer>(), _group.Show<ShiftedCustomer>("told")]);
        _group.Deploy<FirstCustomer>();
        Assert.Equal(["0 Banned", "0 Banned"], [_group.Show<FirstCustomer>(), _group.Show<FirstCustomer>("told")]);
    }

    [Fact]
    public void A_build_that_would_misread_an_undelivered_message_or_effect_says_so_at_its_start()
    {
        _group.Tell<FirstCustomer>(new Advise(Plan.Banned));
        _group.Tell<FirstCustomer>(new Leave());

        _group.Deploy<ShiftedCustomer>(actors => actors.Deliver<ShiftedChosen>((_, _, _) => Task.CompletedTask));

        Assert.Contains(_group.Bank.Warnings, why => why.StartsWith("The message Choose to Customer") && why.Contains(Shifted));
        Assert.Contains(_group.Bank.Warnings, why => why.StartsWith("The stored effect Chosen") && why.Contains(Shifted));
    }

    [Fact]
    public async Task A_build_that_would_misread_a_message_from_another_group_in_an_inbox_says_so_at_its_start()
    {
        using var sender = new Deployments();
        sender.Tell<FirstCustomer>(new Advise(Plan.Banned));
        _group.Deploy<ShiftedCustomer>();
        var command = sender.Bank.Catalog.CommandOf(group: 1, sender.Bank.Node.Outbox.All.Single())!;
        await _group.Bank.ProposeAsync(Google.Protobuf.MessageExtensions.ToByteArray(command), default);

        _group.Deploy<ShiftedCustomer>();

        Assert.Contains(_group.Bank.Warnings, why => why.Contains(Shifted));
    }

    [Fact]
    public void A_call_from_another_build_fails_if_it_would_be_misread()
    {
        var (sender, leader) = (_group.First, new Fixtures.Bank(actors => actors.Add<ShiftedCustomer>(), decides: true));
        sender.Node.HoldsHandlers = true;
        _ = sender.Actors.Get<FirstCustomer>("ann").TellAsync(new Choose(Plan.Banned));
        var command = new ActorCommand { Groups = 1, Version = 1, Call = sender.Node.FirstHeld.Call };

        var answer = Now(leader.ProposeAsync(Google.Protobuf.MessageExtensions.ToByteArray(command), default)).Result;

        Assert.Contains(Shifted, Assert.Throws<ActorFailedException>(() => Outcomes.ResultOf(answer)).Message);
        leader.Dispose();
    }

    [Fact]
    public void A_command_that_just_fits_the_limit_is_not_refused_because_of_its_shape()
    {
        var text = new string('a', 1000);
        _group.Gain<FirstCustomer>(1);
        _group.Bank.MaxCommandBytes = text.Length + 50;

        _group.Tell<FirstCustomer>(new Note(text));

        Assert.Equal("1001 Free", _group.Show<FirstCustomer>());
    }

    [Fact]
    public async Task A_subscriber_that_would_misread_an_event_is_told()
    {
        _group.Tell<FirstCustomer>(new Announce(Plan.Free));
        _group.Tell<FirstCustomer>(new Announce(Plan.Banned));
        _group.Deploy<ShiftedCustomer>();
        var events = _group.Bank.Actors.WatchAsync<ShiftedCustomer, ShiftedChosen>("ann", EventPosition.Oldest, default);
        await using var reader = events.GetAsyncEnumerator();

        Assert.True(await reader.MoveNextAsync());
        var failure = await Assert.ThrowsAsync<ActorDefinitionException>(async () => await reader.MoveNextAsync());
        Assert.Contains(Shifted, failure.Message);
    }

    [Fact]
    public async Task An_effect_that_would_be_misread_is_not_delivered()
    {
        _group.Tell<FirstCustomer>(new Choose(Plan.Banned));
        _group.Tell<FirstCustomer>(new Leave());
        _group.Deploy<ShiftedCustomer>(actors => actors.Deliver<ShiftedChosen>((_, _, _) => Task.CompletedTask));

        var failure = await Assert.ThrowsAsync<ActorDefinitionException>(() => _group.First.DeliverAsync(to: _group.Bank));

        Assert.Contains(Shifted, failure.Message);
    }

    [Fact]
    public void States_of_an_earlier_release_are_assumed_to_have_the_shape_of_the_build_that_upgrades_them()
    {
        using var group = new Deployments(isEarlierRelease: true);
        group.Gain<FirstCustomer>(100);
        Assert.Equal(0ul, Assert.Single(group.Bank.Machine.Actors).Record.Shape);
        group.Deploy<FirstCustomer>();

        group.Deploy<RenamedCustomer>();

        Assert.StartsWith(Renamed, Assert.Single(group.Bank.Warnings));
        Assert.Throws<ActorFailedException>(() => group.Show<RenamedCustomer>());
    }

    [Fact]
    public void A_group_forgets_its_oldest_unused_shapes_beyond_the_limit()
    {
        var shapes = new GroupShapes(new Hosting.ReplicatedActorsOptions().Add<FirstCustomer>().ToCatalog().Shapes);
        static StoredShape ShapeOf(int at) => NamedShape.Of(new StoredShape { Kind = $"{at}", Since = at }, version: 1).Stored;
        shapes.Record(ShapeOf(0));
        shapes.OnEvent(ShapeOf(0).Id, 1);

        for (var i = 1; i <= GroupShapes.MaxShapes; i++) shapes.Record(ShapeOf(i));

        Assert.Equal(GroupShapes.MaxShapes, shapes.History.Count);
        Assert.Equal(["0", "2"], shapes.Stored.Take(2).Select(shape => shape.Kind));
    }

    public void Dispose() => _group.Dispose();
}
