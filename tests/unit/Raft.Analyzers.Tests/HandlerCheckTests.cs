using Xunit;

namespace Raft.Analyzers.Tests;

public sealed class HandlerCheckTests
{
    [Theory]
    [InlineData("=> ++State.Price;")]
    [InlineData("=> Next(); int Next() => State.Price++;")]
    [InlineData("=> Next; int Next => State.Price++;")]
    [InlineData("{ int Next() => State.Price++; return Next(); }")]
    [InlineData("=> State.Raise();")]
    [InlineData("{ State.Parts.Reverse(); return 0; }")]
    [InlineData("{ var all = State; Lower(all); return 0; } static void Lower(Quote quote) => quote.Price--;")]
    [InlineData("{ foreach (var part in State.Parts) part.Price = 0; return 0; }")]
    [InlineData("{ var parts = State.Parts; parts.Clear(); return 0; }")]
    public async Task A_query_that_changes_its_state_is_reported(string query) =>
        Assert.Equal(["RAFT016"], await ProblemsAsync(query));

    [Theory]
    [InlineData("=> State.Due.AddDays(1).Day + State.Name.Remove(1).Length;")]
    [InlineData("=> State.Cached ??= State.Price;")]
    [InlineData("=> new Quote().Raise();")]
    [InlineData("{ foreach (var last in State.Past.Reverse()) return last; return 0; }")]
    [InlineData("{ var all = State; all = new Quote(); return ++all.Price; }")]
    [InlineData("{ var price = State.Price; return ++price; }")]
    [InlineData("{ State.Sorted.Clear(); return 0; }")]
    [InlineData("=> Sum(save: false); int Sum(bool save) { if (save) State.Price = 1; return 1; }")]
    public async Task One_that_changes_a_copy_or_a_cache_is_not(string query) => Assert.Empty(await ProblemsAsync(query));

    [Theory]
    [InlineData("=> await Other.Put(Id()); static string Id() => Guid.NewGuid().ToString();")]
    [InlineData("=> await Send(Guid.NewGuid().ToString()); Task Send(string id) => Other.Put(id);")]
    [InlineData("=> await Other.Put(new Order().Id); class Order { public string Id { get; } = $\"{Guid.NewGuid()}\"; }")]
    [InlineData("{ if (Random.Shared.Next(2) == 0) await Other.Put(\"won\"); }")]
    [InlineData("=> await Other.Put($\"{DateTime.UtcNow}\");")]
    [InlineData("{ if (TimeProvider.System.GetUtcNow().Hour < 12) await Other.Put(\"early\"); }")]
    [InlineData("=> await Other.Put(System.Security.Cryptography.RandomNumberGenerator.GetHexString(8));")]
    [InlineData("=> await Other.Put(await Context.Once(\"a\", () => \"\") + Environment.TickCount);")]
    [InlineData("{ if (DateTime.UtcNow.Hour > 5) return; await Other.Put(\"early\"); }")]
    [InlineData("=> await Other.Put(new[] { \"a\", \"b\" }.Shuffle().First());")]
    [InlineData("{ string[] all = [\"a\", \"b\"]; Random.Shared.Shuffle(all); await Other.Put(all[0]); }")]
    [InlineData("{ var id = new byte[8]; Random.Shared.NextBytes(id); await Other.Put(Convert.ToHexString(id)); }")]
    [InlineData("=> await Context.Get<IQuote>($\"{State.Name.GetHashCode() % 4}\").Put(\"sharded\");")]
    public async Task A_clock_or_a_random_value_that_reaches_an_awaited_command_is_reported(string command) =>
        Assert.Equal(["RAFT018"], await ProblemsAsync(command: command));

    [Theory]
    [InlineData("{ await Task.Delay(Random.Shared.Next(9)); await Other.Put(\"late\"); }")]
    [InlineData("{ State.Name = Guid.NewGuid().ToString(); await Other.Put(\"named\"); }")]
    [InlineData("=> await Other.Put(await Context.Once(\"a\", () => $\"{DateTime.UtcNow}\"));")]
    [InlineData("=> await Other.Put(await Context.Once(\"a\", Id)); static string Id() => Guid.NewGuid().ToString();")]
    [InlineData("=> await Other.Put(await Context.Once(\"a\", () => Id())); static string Id() => $\"{Guid.NewGuid()}\";")]
    [InlineData("=> await Task.WhenAll(new[] { 1 }.Select(async n => await Context.Once($\"{n}\", () => Context.NewGuid())));")]
    public async Task One_that_stays_in_the_handler_or_comes_through_Once_is_not(string command) =>
        Assert.Empty(await ProblemsAsync(command: command));

    [Theory]
    [InlineData("await Task.Delay(1); return await Other.Draw(0);", true)]
    [InlineData("await Task.Delay(1); return await Other.Draw(part.Price);", false)]
    [InlineData("await Task.Delay(1); var own = Context.Get<IQuote>(part.Name); return await own.Draw(0);", false)]
    [InlineData("await Task.Delay(1); await Other.Draw(0); return 0;", false)]
    [InlineData("await Other.Ask(); return await Other.Draw(0);", false)]
    [InlineData("await Context.Once(part.Name, () => Task.FromResult(1)); return await Other.Draw(0);", false)]
    public async Task Branches_that_may_swap_the_answers_to_equal_commands_are_reported(string branch, bool isReported) =>
        Assert.Equal(
            isReported ? ["RAFT018"] : [],
            await ProblemsAsync(command: $"=> await Task.WhenAll(State.Parts.Select(async part => {{ {branch} }}));"));

    [Theory]
    [InlineData("=> State.Parts.ForEach(async part => part.Price = await Task.FromResult(1));")]
    [InlineData("{ _ = State.RaiseLater(); }")]
    [InlineData("{ _ = Other.Put(\"forgotten\"); }")]
    [InlineData("{ _job = Later(); } Task _job; async Task Later() => State.Parts.Add(await Task.FromResult(new Quote()));")]
    public async Task Work_that_changes_the_state_after_its_handler_is_reported(string command) =>
        Assert.Equal(["RAFT020"], await ProblemsAsync(command: command));

    [Fact]
    public async Task A_task_in_a_field_that_the_handler_awaits_is_not() =>
        Assert.Empty(await ProblemsAsync(command: "{ _job = Up(); await _job; } Task _job; async Task Up() => State.Raise();"));

    private static Task<IEnumerable<string>> ProblemsAsync(string query = "=> 0;", string command = "{ }") =>
        ActorDiagnostics.IdsAsync($$"""
            using System;
            using System.Collections.Generic;
            using System.Linq;
            using System.Text.Json.Serialization;
            using System.Threading.Tasks;
            using Raft.ReplicatedActors;
            using Raft.ReplicatedActors.Typed;

            class Quote
            {
                public int Price { get; set; }
                public string Name { get; set; }
                public DateTime Due { get; set; }
                public List<Quote> Parts { get; } = [];
                public Raft.ReplicatedActors.Collections.StoredList<int> Past { get; } = [];
                public List<Quote> Sorted => [.. Parts];
                [JsonIgnore] public int? Cached { get; set; }
                public int Raise() => Price += 1;
                public async Task RaiseLater() => Price += await Task.FromResult(1);
            }

            interface IQuote : IActor { [ReadOnly] Task<int> Ask(); Task Run(); Task Put(string id); Task<int> Draw(int by); }
            class Quotes : ReplicatedActor<Quote>, IQuote
            {
                IQuote Other => Context.Get<IQuote>("other");
                public async Task Put(string id) { }
                public async Task<int> Draw(int by) => State.Price += by;
                public async Task<int> Ask() {{query}}
                public async Task Run() {{command}}
            }
            """);
}
