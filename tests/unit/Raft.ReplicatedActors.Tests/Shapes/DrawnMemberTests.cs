using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Shapes;

/// <summary>A value that is not stored must be the same at each reading.</summary>
public sealed class DrawnMemberTests
{
    private const string Drawn = "is not stored, and gets another value each time it is read";

    private static readonly JsonRaftCodec Json = new(JsonSerializerOptions.Default);

    private readonly Things<Order> _first = new();

    public DrawnMemberTests() => _first.Change("ann", state => state.Size = 1);

    [Fact]
    public void A_state_that_lacks_a_member_with_a_new_id_is_held_until_its_initial_value_is_constant()
    {
        var next = _first.Deploy<WithId>();

        Fails.With<ActorFailedException>($"WithId.Id {Drawn}", () => next.Read("ann", state => state.Id));
        Fails.With<ActorFailedException>(Drawn, () => next.Change("ann", state => state.Size++));
        Assert.Equal("1", next.Deploy<WithEmptyId>().Read("ann", state => state.Size));
    }

    [Fact]
    public void A_state_that_has_stored_such_a_member_keeps_it()
    {
        var next = _first.Deploy<WithId>();
        next.Change("bob", state => state.Size = 2);
        var id = next.Read("bob", state => state.Id);

        Assert.Equal(id, next.Deploy<WithIdAndNote>().Read("bob", state => state.Id));
    }

    [Fact]
    public void Such_a_member_is_found_wherever_it_is_and_however_it_gets_its_value()
    {
        Assert.Contains($"WithId.Id {Drawn}", Find<Dictionary<string, List<WithId>>>("{'a':[{'Size':1}]}"));
        Assert.Contains($"WithPart.Part {Drawn}", Find<WithPart>("{'Size':1}"));
        Assert.Contains($"Constructed.Id {Drawn}", Find<Constructed>("{'Name':'a'}"));
        Assert.Contains($"Hooked.Id {Drawn}", Find<Hooked>("{'Size':1}"));
    }

    [Fact]
    public void It_is_also_found_if_two_readings_in_a_row_agree()
    {
        Assert.Contains($"WithDay.Day {Drawn}", Find<WithDay>("{'Size':1}"));
        Assert.Contains($"WithBucket.IsChosen {Drawn}", Find<WithBucket>("{'Size':1}"));
        Assert.Null(Find<WithDay>("{'Day':'2020-01-01'}"));
    }

    [Fact]
    public void It_is_also_found_if_a_helper_of_the_program_reads_the_clock()
    {
        Assert.Contains($"WithHelper.Year {Drawn}", Find<WithHelper>("{'Size':1}"));
        Assert.Contains($"WithHelper.Part {Drawn}", Find<WithHelper>("{'Year':1}"));
        Assert.Null(Find<WithHelper>("{'Year':1,'Part':null}"));
    }

    [Fact]
    public void Constant_initial_values_are_no_obstacle_and_neither_is_a_constructor_that_reading_does_not_run() =>
        Assert.Null(Find<Steady>("{'Size':1}"));

    [Fact]
    public void A_message_may_draw_what_its_sender_lacks_since_it_is_handled_once() =>
        Assert.Null(Find<WithId>("{'Size':1}", ShapeRole.Message));

    [Fact]
    public void A_private_field_with_todays_date_is_stored_although_a_reading_today_would_restore_it() => Assert.Contains(
        "_day", Encoding.UTF8.GetString(StateCodec.Of(Json).WriteState(new WithPrivateDay(), unknown: null).Span));

    [Fact]
    public void A_migration_must_give_the_same_state_each_time()
    {
        var id = new Guid("00000000-0000-0000-0000-000000000001");
        var drawing = _first.Deploy<Second>(actors => actors.Migrate((Order old) => new Second { Sizes = [old.Size] }));
        var steady = _first.Deploy<Second>(actors => actors.Migrate((Order old) => new Second { Sizes = [old.Size], Id = id }));

        Fails.With<ActorFailedException>("because of State.Id", () => drawing.Read("ann", state => state.Id));
        Assert.Equal($"\"{id}\"", steady.Read("ann", state => state.Id));
        steady.Change("ann", state => state.Sizes.Add(2));
        Assert.Equal("[1,2]", steady.Read("ann", state => state.Sizes));
    }

    [Fact]
    public void It_must_not_read_the_clock_even_if_two_runs_agree()
    {
        var next = _first.Deploy<Second>(actors => actors.Migrate((Order old) => new Second
        {
            Sizes = [.. Enumerable.Range(0, old.Size).Select(age => TimeProvider.System.GetUtcNow().Year - age)],
            Id = Guid.Empty,
        }));

        Fails.With<ActorFailedException>("because of TimeProvider.GetUtcNow", () => next.Read("ann", state => state.Sizes));
    }

    private static string? Find<T>(string json, ShapeRole role = ShapeRole.State) => ShapeHistory.Empty.FindMisreading(
        NamedShape.Of(Json, role, "Thing", typeof(T)), Encoding.UTF8.GetBytes(json.Replace('\'', '"')), id: 0);

    internal class Order
    {
        public int Size { get; set; }
    }

    internal class WithId : Order
    {
        public Guid Id { get; init; } = Guid.NewGuid();
    }

    internal sealed class WithIdAndNote : WithId
    {
        public string Note { get; set; } = "";
    }

    internal sealed class WithEmptyId : Order
    {
        public Guid Id { get; set; }
    }

    internal sealed class WithPart : Order
    {
        public WithId Part { get; } = new();
    }

    internal sealed class Constructed
    {
        public Constructed(string name) => (Name, Id) = (name ?? throw new ArgumentNullException(nameof(name)), Guid.NewGuid());

        public string Name { get; }

        public Guid Id { get; init; }
    }

    internal sealed class Hooked : Order, IJsonOnDeserialized
    {
        public Guid Id { get; set; }

        public void OnDeserialized() => Id = Id == Guid.Empty ? Guid.NewGuid() : Id;
    }

    internal sealed class WithDay : Order
    {
        public DateOnly Day { get; set; } = DateOnly.FromDateTime(TimeProvider.System.GetUtcNow().Date);

        public string Note { get; set; } = "";
    }

    internal sealed class WithHelper : Order
    {
        public int Year { get; set; } = ThisYear();

        public WithDay? Part { get; set; } = new();

        public int Limit { get; set; } = Factorial(3);

        private static int ThisYear() => Today().Year;

        private static DateTime Today() => TimeProvider.System.GetUtcNow().Date;

        private static int Factorial(int of) => of == 0 ? 1 : of * Factorial(of - 1);
    }

    internal sealed class WithBucket : Order
    {
        public bool IsChosen { get; set; } = Random.Shared.Next(int.MaxValue) == 0;
    }

    internal sealed class WithPrivateDay : Order
    {
        private readonly DateTime _day = TimeProvider.System.GetUtcNow().Date;

        public int Year => _day.Year;
    }

    internal sealed class Steady : Order
    {
        public Steady()
        {
        }

        public Steady(int size) => (Size, Since) = (size, TimeProvider.System.GetUtcNow());

        public DateTimeOffset Since { get; set; } = DateTimeOffset.UnixEpoch;

        public HashSet<string> Tags { get; } = new(StringComparer.OrdinalIgnoreCase) { "a", "b" };

        public StoredList<int> Rows { get; } = [1];

        public Order Part { get; set; } = new();
    }

    [StateVersion(2)]
    internal sealed class Second
    {
        public StoredList<int> Sizes { get; init; } = [];

        public Guid Id { get; init; } = Guid.NewGuid();
    }
}
