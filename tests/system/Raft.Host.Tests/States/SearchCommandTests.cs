using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.ReplicatedActors;
using Raft.Testing.Services;
using Xunit;

namespace Raft.Host.Tests.States;

/// <summary>What <c>raft kinds</c> and the doctor do with indexes and projections.</summary>
[Collection(OrdersTestGroup.Name)]
public sealed class SearchCommandTests(OrderService service) : IAsyncLifetime
{
    public Task InitializeAsync() => Task.WhenAll(
        new[] { "ann", "ann", null, "", "null", "ä&b=+" }.Select((who, i) => service.PlaceAsync($"s{i}", who, 50 * i)));

    public Task DisposeAsync() => Task.CompletedTask;

    [Theory]
    [InlineData("Total --above 100 --descending", "s5 s4 s3")]
    [InlineData("Total --at-least 100 --below 200", "s2 s3")]
    [InlineData("Total --above -5 --at-most 50", "s0 s1")]
    [InlineData("Customer --is ", "s3")]
    [InlineData("Customer --at-least  --at-most ", "s3")]
    [InlineData("Customer --is-null", "s2")]
    [InlineData("Customer --is=null", "s4")]
    [InlineData("Customer --is ä&b=+", "s5")]
    [InlineData("Customer --starts-with an", "s0 s1")]
    [InlineData("OfCustomer --is ann --is 50", "s1")]
    [InlineData("OfCustomer --is ann --below 50", "s0")]
    [InlineData("OfCustomer --is-null --is 100", "s2")]
    public async Task A_search_finds_the_actors_in_the_order_of_the_index(string search, string names) =>
        Assert.Equal(names, NamesOf(await RunAsync($"kinds Order --prefix s --by {search}")));

    [Fact]
    public async Task A_search_is_counted_and_goes_on_with_what_its_page_printed()
    {
        const string Search = "kinds Order --prefix s --by Total --above 100";

        var first = await RunAsync($"{Search} --limit 2");
        var last = await RunAsync($"{Search} --after {first.Error.Split('\'')[1]}");

        Assert.Equal(("s3 s4", "s5", ""), (NamesOf(first), NamesOf(last), last.Error));
        Assert.Equal("3\n", (await RunAsync($"{Search} --count")).Output);
    }

    [Fact]
    public async Task A_result_shows_the_size_of_a_stored_collection_and_no_control_characters()
    {
        await service.PlaceAsync("noted", "\e[2J", 7, "a", "b");

        var found = await RunAsync("kinds Order --by Total --prefix noted");

        Assert.Matches("^noted +7 +{.*\"Notes\":2 elements}$", found.Lines[1]);
        Assert.DoesNotContain('\e', found.Output);
    }

    [Theory]
    [InlineData("--by Total", "--by needs a KIND, and no NAME.")]
    [InlineData("Order s1 --count", "--count needs a KIND, and no NAME.")]
    [InlineData("Order --above 1", "--above needs --by INDEX.")]
    [InlineData("Order --check --prefix s", "--check can't be combined with --prefix.")]
    [InlineData("Order --count --limit 1", "--count can't be combined with --limit.")]
    [InlineData("Order --by Total --consistency stale", "--by can't be combined with --consistency.")]
    public async Task An_option_that_would_be_ignored_is_refused(string line, string why) =>
        Assert.StartsWith(why, (await RunAsync($"kinds {line}")).EndedWith(ExitCode.BadUsage).Error, StringComparison.Ordinal);

    [Fact]
    public async Task An_index_that_differs_and_a_projection_that_fails_are_reported()
    {
        await service.Actors.Get<Die>("red").TellAsync(new RollDie());

        var kinds = await Eventually.GetAsync(
            () => RunAsync("kinds"), run => run.Output.Contains("is gone", StringComparison.Ordinal));
        var doctor = (await RunAsync("doctor --json")).Output;

        Assert.Matches("(?m)^Order +Total +[0-9]+ complete$", kinds.Output);
        Assert.Matches("(?m)^Die +scores +[0-9]+ failing: .*is gone", kinds.Output);
        Assert.Matches("The projection scores of Die fails", doctor);
        Assert.Matches("The indexes of Die", doctor);
        Assert.Matches("^Die.red: ", (await RunAsync("kinds Die --check")).EndedWith(ExitCode.Failed).Output);
        Assert.Equal(
            "Compared 2 actors, but not all. No index differs from the states.\n",
            (await RunAsync("kinds Order --check --limit 2")).EndedWith(ExitCode.Done).Output);
    }

    private static string NamesOf(CommandRun run) =>
        string.Join(' ', run.EndedWith(ExitCode.Done).Lines.Skip(1).Select(line => line.Split(' ')[0]));

    private Task<CommandRun> RunAsync(string line) =>
        CommandLine.RunAsync([], [.. line.Split(' '), "--node", $"{service.Url}ops"]);
}
