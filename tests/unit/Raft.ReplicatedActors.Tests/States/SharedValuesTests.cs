using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.States;

public sealed class SharedValuesTests
{
    private static readonly StateCodec Codec = StateCodec.Of(new ReplicatedActorsOptions().Add<Mirror>().ToCatalog().Codec);

    [Fact]
    public async Task A_query_in_the_same_process_copies_neither_a_plain_argument_nor_its_result()
    {
        using var bank = new Bank(configure: actors => actors.Add<Mirror>(), decides: true);
        var sent = new string('a', 3);

        Assert.Same(sent, await bank.Actors.Get<Mirror>("ann").AskAsync(new Reflect(sent)));
    }

    [Fact]
    public void A_value_that_may_change_at_any_depth_is_copied()
    {
        AssertCopied(new List<int> { 1 });
        AssertCopied(new byte[1]);
        AssertCopied(ImmutableList.Create(new List<int>()));
        AssertCopied<IReadOnlyList<int>>([1]);
        AssertCopied<IImmutableList<int>>([1]);
        AssertCopied(new ReadOnlyMemory<byte>([1]));
        AssertCopied(new Settable());
    }

    [Fact]
    public void A_record_is_copied_because_a_mapper_can_set_its_members()
    {
        var sent = new Price(1);

        Assert.NotSame(sent, Pass(sent));
        AssertCopied(sent);
        AssertCopied(ImmutableArray.Create(1));
    }

    [Fact]
    public void A_value_that_JSON_may_adjust_is_copied()
    {
        AssertCopied(new Uri("https://example.org/a"));
        AssertCopied<DateTime?>(DateTime.UnixEpoch);
    }

    [Theory]
    [InlineData("0001-01-01T00:00:00+01:00", true)]
    [InlineData("9999-12-31T23:59:59.9999999-05:00", true)]
    [InlineData("0001-01-01T00:00:00+00:00", false)]
    [InlineData("2027-01-01T00:00:00+01:00", false)]
    public void A_local_date_at_an_end_of_the_calendar_is_read_back_before_it_is_stored(string date, bool isReadBack) =>
        Assert.Equal(isReadBack, Doubts.AreIn(Encoding.UTF8.GetBytes($"""["0001-01-01T00:00:00","{date}"]""")));

    [Fact]
    public void An_ignored_member_does_not_reach_the_receiver() =>
        Assert.Null(Pass(new Login("ann") { Password = "secret" }).Password);

    [Fact]
    public void A_JsonElement_outlasts_the_senders_document()
    {
        Holder<JsonElement?> received;
        using (var document = JsonDocument.Parse("7")) received = Pass(new Holder<JsonElement?>(document.RootElement));

        Assert.Equal(7, received.Value!.Value.GetInt32());
    }

    [Fact]
    public void A_value_that_could_not_leave_the_process_is_refused_within_it_too() =>
        Assert.Throws<ActorDefinitionException>(() => Pass<Holder<int>>(new Extended(1, [2])));

    [Fact]
    public void A_part_of_the_bytes_or_another_type_is_parsed()
    {
        var bytes = Codec.WriteShared(123);

        Assert.Equal((23, 123L), (Codec.ReadShared<int>(bytes[1..]), Codec.ReadShared<long>(bytes)));
    }

    private static T Pass<T>(T value) => Codec.ReadShared<T>(Codec.WriteShared(value));

    private static void AssertCopied<T>(T part)
    {
        var sent = new Holder<T>(part);
        Assert.NotSame(sent, Pass(sent));
    }

    public record Holder<T>(T Value) : IQuery<int>;

    public sealed record Price(int Cents);

    public sealed record Extended(int Value, List<int> More) : Holder<int>(Value);

    public readonly record struct Login(string Name)
    {
        [JsonIgnore]
        public string? Password { get; init; }
    }

    public sealed class Settable
    {
        public int Count { get; set; }
    }

    public sealed record Reflect(string Value) : IQuery<string>;

    public sealed class Mirror : ReplicatedActor<int>
    {
        public string Handle(Reflect query) => State == 0 ? query.Value : "";
    }
}
