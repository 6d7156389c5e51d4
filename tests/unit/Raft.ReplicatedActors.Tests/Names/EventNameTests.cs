using System.Buffers;
using System.Text.Json;
using Google.Protobuf;
using Raft.Actors.Effects;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Events;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Names;

/// <summary>Events and effects whose classes share a name.</summary>
public sealed class EventNameTests : IDisposable
{
    private static readonly JsonRaftCodec Codec = new(JsonSerializerOptions.Default);

    private readonly List<object> _delivered = [];
    private readonly Bank _bank;

    public EventNameTests() => _bank = new Bank(
        actors => actors.Add<Tenant>().Deliver<Changed<Order>>(KeepAsync).Deliver<Changed<Changed<User>>>(KeepAsync)
            .Deliver<Orders.Created>(KeepAsync).Deliver<Users.Created>(KeepAsync).Deliver<Users.Closed>(KeepAsync),
        decides: true);

    private static EventCursor Cursor => new(nameof(Tenant), "t", EventPosition.Oldest);

    public void Dispose() => _bank.Dispose();

    [Theory]
    [InlineData(typeof(Order), "Order", "Order", "~Order")]
    [InlineData(typeof(Orders.Created), "Created", "Created", "~Orders.Created")]
    [InlineData(typeof(Order[]), "Order[]", "Order[]", "~Order[]")]
    [InlineData(typeof(Put<Users.Open[,]>), "Put`1", "Put<Open[,]>", "~Put<~Users.Open[,]>")]
    [InlineData(typeof(Put<int?>), "Put`1", "Put<Nullable<Int32>>", "~Put<System.Nullable<System.Int32>>")]
    [InlineData(typeof(CommandNameTests.SmallTenant), "Tenant", "Tenant", "Tenant")]
    public void The_stored_names_of_a_type_never_change(Type type, string name, string local, string full) => Assert.Equal(
        new StoredName(name, local, full.Replace("~", $"{typeof(Order).Namespace}.", StringComparison.Ordinal)),
        StoredName.Of(type));

    [Fact]
    public async Task A_watcher_gets_only_the_events_of_its_own_class()
    {
        await _bank.Actors.Get<Tenant>("t").TellAsync(new Announce(Emits: false));

        Assert.Equal([new(Tenant.Order)], Read<Changed<Order>>(Published()));
        Assert.Equal([Tenant.User], Assert.Single(Read<Changed<User[]>>(Published())).Value);
        Assert.Equal([new(new(Tenant.User))], Read<Changed<Changed<User>>>(Published()));
        Assert.Equal([new(1, 50)], Read<Orders.Created>(Published()));
        Assert.Equal(8, Read<object>(Published()).DistinctBy(one => one.GetType()).Count());
    }

    [Fact]
    public async Task A_receiver_gets_only_the_effects_of_its_own_class_and_the_others_stay()
    {
        await _bank.Actors.Get<Tenant>("t").TellAsync(new Announce(Emits: true));

        var sent = _bank.Node.Outbox.All.ToList().ConvertAll(effect => _bank.DeliverAsync(effect));

        Assert.Equal(
            [new Changed<Order>(Tenant.Order), new Changed<Changed<User>>(new(Tenant.User)), new Orders.Created(1, 50),
                new Users.Created(7, "ann")],
            _delivered);
        Assert.Equal(4, _bank.Node.Outbox.Count);
        Assert.Contains("call Deliver<Changed<User>>(…)", sent[1].Exception!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Events_of_a8431fab_are_told_apart_by_their_members()
    {
        PublishedEvent[] events =
        [
            Old("Shipped", """{"Id":2}"""),
            Old("Created", """{"Id":1,"Total":50}"""),
            Old("Created", """{"Id":7,"Name":"ann"}"""),
            Old("Changed`1", """{"Value":{"Id":1,"Total":50}}"""),
            Old("Changed`1", """{"Value":{"Id":7,"Name":"ann"}}"""),
        ];

        Assert.Equal([new(2, 0)], Read<Shipped>(events));
        Assert.Equal([new(1, 50)], Read<Orders.Created>(events));
        Assert.Equal([new(Tenant.User)], Read<Changed<User>>(events));
    }

    [Fact]
    public async Task Effects_of_a8431fab_are_told_apart_by_their_members()
    {
        await _bank.DeliverAsync(OldEffect("Created", """{"Id":7,"Name":"ann"}"""));
        await _bank.DeliverAsync(OldEffect("Changed`1", """{"Value":{"Id":1,"Total":50}}"""));

        Assert.Equal([new Users.Created(7, "ann"), new Changed<Order>(Tenant.Order)], _delivered);
    }

    [Fact]
    public async Task A_value_of_a8431fab_is_not_given_to_the_class_that_fits_exactly_if_a_namesake_may_have_grown()
    {
        const string Closed = """{"Id":1}""";

        var doubt = Assert.Throws<ActorDefinitionException>(() => Read<Users.Closed>([Old("Closed", Closed)]));
        await Assert.ThrowsAsync<ActorDefinitionException>(() => _bank.DeliverAsync(OldEffect("Closed", Closed)));

        Assert.EndsWith("give its class [StoredName(\"Closed\")].", doubt.Message, StringComparison.Ordinal);
        Assert.Empty(_delivered);
    }

    [Fact]
    public void An_event_is_read_after_its_class_has_moved_to_another_namespace()
    {
        var moved = new PublishedEvent(Old("Shipped", """{"Id":1}""")) { Qualified = new() { Name = "Former.Shipped" } };

        Assert.Equal([new(1, 0)], Read<Shipped>([moved]));
    }

    [Fact]
    public void With_a_codec_that_is_not_JSON_a_moved_class_is_the_one_if_it_writes_the_same_bytes()
    {
        bool IsCertain(params byte[] payload) =>
            new StoredValue("Shipped", new() { Name = "Former.Shipped" }, ByteString.CopyFrom(payload))
                .Identify(new ShippedCodec(), [typeof(Shipped)], assemblies: []).IsCertain;

        Assert.Equal((true, false), (IsCertain(1, 2), IsCertain(1, 2, 3)));
    }

    [Fact]
    public void An_event_is_read_by_a_renamed_class_that_keeps_its_old_name()
    {
        var old = Old("Billed", """{"Id":1}""");

        Assert.Equal([new(1), new(1)], Read<Invoiced>([old, new(old) { Qualified = new() { Name = "Shop.Billed" } }]));
    }

    private static PublishedEvent Old(string type, string json) => new() { Type = type, Payload = ByteString.CopyFromUtf8(json) };

    private static Effect OldEffect(string type, string json) => new(
        Guid.AllBitsSet, default, new ActorEffect { Emitted = type, Payload = ByteString.CopyFromUtf8(json) }.ToByteArray());

    private static List<T> Read<T>(IEnumerable<PublishedEvent> events)
        where T : class =>
        [.. events.Select(one => EventReader<Tenant, T>.TryRead(Codec, Cursor, one, out var read) ? read : null).OfType<T>()];

    private IEnumerable<PublishedEvent> Published() => _bank.Node.Log
        .SelectMany(entry => ActorCommand.Parser.ParseFrom(entry.Command.Span).Decision?.Changes ?? [])
        .SelectMany(change => change.Events?.Events ?? []);

    private Task KeepAsync(object effect, Guid id, CancellationToken cancellationToken)
    {
        _delivered.Add(effect);
        return Task.CompletedTask;
    }

    /// <summary>A byte for each member.</summary>
    private sealed class ShippedCodec : IRaftCodec
    {
        public void Write<T>(IBufferWriter<byte> bytes, T value)
        {
            var shipped = Assert.IsType<Shipped>(value);
            bytes.Write([(byte)shipped.Id, (byte)shipped.Parcels]);
        }

        public T Read<T>(ReadOnlySequence<byte> bytes) => (T)(object)new Shipped(bytes.FirstSpan[0], bytes.FirstSpan[1]);
    }
}
