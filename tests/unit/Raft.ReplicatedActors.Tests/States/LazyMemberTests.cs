using System.Text;
using System.Text.Json.Serialization;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.States;

/// <summary>Only the program's own reading fills the field of a lazy getter, and that is no change to a query.</summary>
public sealed class LazyMemberTests
{
    private const string Filled = """[60,60,60,"Ann","Ann","Ann","Ann!"]""";

    private readonly Things<Order> _orders = new();

    [Fact]
    public void The_first_command_sees_what_a_plain_new_object_shows() => _orders.Change("ann", state =>
    {
        (state.Name, state.Buyer.Name) = ("Ann", "Ann");
        state.Lines.AddRange([10, 20, 30]);
        Assert.Equal(Filled, System.Text.Json.JsonSerializer.Serialize(Show(state)));
    });

    [Fact]
    public void Storing_a_state_fills_nothing_and_a_query_may()
    {
        _orders.Change("ann", state => state.Lines.AddRange([10, 20]));
        _orders.Change("ann", state => state.Lines.Add(30));
        _orders.Change("ann", state => (state.Name, state.Buyer.Name) = ("Ann", "Ann"));

        Assert.Equal(Filled, _orders.Read("ann", Show));
        Assert.Equal("""[0,0,0,"","","","!"]""", _orders.Read("nobody", Show));
    }

    [Fact]
    public void What_a_command_has_filled_or_set_is_stored()
    {
        _orders.Change("ann", state => state.Tags.Add("new"));
        _orders.Change("ann", state => (state.Display, state.Nick, state.Label) = ("a", "b", "c"));

        Assert.Equal("\"newabc\"", _orders.Read("ann", state => state.Tags[0] + state.Display + state.Nick + state.Label));
    }

    [Fact]
    public void A_query_may_read_a_lazy_member_that_a_deploy_has_added()
    {
        var first = new Things<Person>();
        first.Change("ann", state => state.Name = "Ann");

        Assert.Equal("[]", first.Deploy<Tagged>().Read("ann", state => state.Tags));
    }

    [Fact]
    public void A_query_that_changes_the_state_is_told_the_member()
    {
        var shelves = new Things<Shelf>();
        shelves.Change("ann", state => state.Rows.Add(1));
        _orders.Change("ann", state => state.Name = "Ann");

        Fails.With<ActorFailedException>("at State._tags,", () => _orders.Read("ann", state => Do(() => state.Tags.Add("a"))));
        Fails.With<ActorFailedException>("at State.Rows,", () => shelves.Read("ann", state => Do(() => state.Rows.Add(2))));
        Fails.With<ActorFailedException>("at State.Buyer.Name,", () => _orders.Read("bob", state => state.Buyer.Name = "a"));
    }

    [Fact]
    public void A_getter_that_draws_its_value_has_it_stored()
    {
        _orders.Change("ann", state => state.Name = "Ann");

        Assert.Equal(_orders.Read("ann", state => state.Id), _orders.Read("ann", state => state.Id));
    }

    [Fact]
    public void A_snapshot_leaves_a_state_machine_as_it_is_and_other_readers_get_the_computed_value()
    {
        var (codec, state, read) = (Storage.Default.Codec, new Tagged(), new Tagged());
        _ = read.Tags;

        Assert.Contains("\"Tags\":[],", Encoding.UTF8.GetString(codec.WriteState(state, unknown: null).Span));
        Assert.False(state.HasTags());
        Assert.Equal(codec.HashOf(state), codec.HashOf(read));
    }

    private static object[] Show(Order state) =>
        [state.Total, state.Sum!, state.Counted, state.Display, state.Nick, state.Label, state.Title];

    private static int Do(Action action)
    {
        action();
        return 0;
    }

    internal class Person
    {
        public string Name { get; set; } = "";

        public string Greeting => field ??= Name;
    }

    internal sealed class Tagged : Person
    {
        private List<string>? _tags;

        public List<string> Tags => _tags ??= [];

        public bool HasTags() => _tags is not null;
    }

    internal sealed class Shelf : Person
    {
        public StoredList<int> Rows { get; } = [];
    }

    internal sealed class Order
    {
        private int? _total;
        private int _counted;
        private bool _isCounted;
        private string? _display;
        private string? _title;
        private List<string>? _tags;
        private Guid? _id;

        [JsonIgnore]
        private string? _label;

        public Guid Id => _id ??= Guid.NewGuid();

        public string Name { get; set; } = "";

        public Person Buyer { get; } = new();

        public List<int> Lines { get; } = [];

        public List<string> Tags => _tags ??= [];

        public int Total => _total ??= Lines.Sum();

        public int? Sum => field ??= Lines.Sum();

        public int Counted => _isCounted ? _counted : Count();

        public string Display { get => _display ??= Name; set => _display = value; }

        public string Label { get => _label ??= Name; set => _label = value; }

        public string Nick { get => field ??= Name; set; }

        public string Title => _title ??= $"{Buyer.Greeting}!";

        private int Count()
        {
            _isCounted = true;
            return _counted = Lines.Sum();
        }
    }
}
