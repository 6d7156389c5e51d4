using System.Text.Json;
using Raft.Actors.AspNetCore.Http;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Http.Documents;
using Raft.ReplicatedActors;
using Raft.Testing.Services;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary><c>/api/kinds</c> of a service with replicated actors, and <c>raft kinds</c>.</summary>
public sealed class ReplicatedActorRoutesTests(ActorService service) : IClassFixture<ActorService>, IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = service.Url };

    private string Page => $"{service.Url}raft";

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task Each_operation_does_by_its_example_what_the_services_document_says()
    {
        await service.Actors.Get<Account>("ann").AskAsync(new Deposit(1));
        var document = await ReadDocument.FetchAsync(_http, "/openapi/v1.json");
        var problems = new List<string>();
        var operations = ReadDocument.Operations(document)
            .Where(o => o.Path.Split('/').Intersect(["kinds", "running", "methods"]).Any())
            .Where(o => o.Said.Tags!.All(tag => tag.Name != StateDocument.Tag));
        foreach (var operation in operations)
        {
            foreach (var optional in (operation.Said.Parameters ?? []).Where(p => !p.Required).Prepend(null))
            {
                var value = optional is null ? null : DocumentedCall.ExampleOf(optional);
                using var request = DocumentedCall.Request(operation, $"{service.Url}".TrimEnd('/'), optional, value);
                problems.AddRange(await DocumentedCall.ProblemsAsync(_http, operation, request, status => status == 200));
            }
        }

        Assert.True(problems.Count == 0, string.Join('\n', problems));
    }

    [Theory]
    [InlineData("kinds/Account?limit=0", 400, "limit is '0'; it must be a whole number from 1 to 1000.")]
    [InlineData("kinds/account", 404, "There are no actors of the kind account. There are Account.")]
    [InlineData("kinds/Account/actor", 400, "Name an actor, as in ?name=ann.")]
    [InlineData("kinds/Account/actor?name=Ann", 404, "There is no Account 'Ann'. Names are case-sensitive.")]
    public async Task A_wrong_request_is_told_what_is_wrong(string path, int status, string why)
    {
        using var answer = await _http.GetAsync($"/raft/api/{path}");

        Assert.Equal(why, await Problems.DetailOf(answer, status));
    }

    [Fact]
    public async Task An_actor_is_found_by_any_name()
    {
        const string Name = "../a b/ü?%2F&<b>";
        await service.Actors.Get<Account>(Name).AskAsync(new Deposit(7));
        await Assert.ThrowsAsync<ActorRefusedException>(() => service.Actors.Get<Account>(Name).AskAsync(new Deposit(-1)));

        var account = await _http.GetFromJsonAsync<JsonElement>(
            $"/raft/api/kinds/Account/actor?name={Uri.EscapeDataString(Name)}");

        Assert.Equal("{\"Balance\":7,\"Number\":9007199254740993}", account.GetProperty("state").GetRawText());
        Assert.Equal(
            ["Deposit caller refused", "Deposit caller done"],
            account.GetProperty("commands").EnumerateArray().Select(command =>
                $"{command.GetProperty("message")} {command.GetProperty("sender")} {command.GetProperty("outcome")}"));
    }

    /// <summary>Everyone who reaches the endpoints can read the states.</summary>
    [Fact]
    public async Task Actors_are_shown_only_where_the_service_says_so()
    {
        using var kinds = await _http.GetAsync("/group/api/kinds");

        Assert.Equal(404, (int)kinds.StatusCode);
        Assert.Contains("GET kinds,", await _http.GetStringAsync("/raft/"), StringComparison.Ordinal);
        Assert.DoesNotContain("GET kinds", await _http.GetStringAsync("/group/"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_command_line_shows_kinds_actors_and_one_actor()
    {
        await service.Actors.Get<Account>("zoe").AskAsync(new Deposit(3));

        var kinds = await RunAsync("kinds");
        var accounts = await RunAsync("kinds", "Account", "--prefix", "z");
        var account = await RunAsync("kinds", "Account", "zoe");
        var json = await RunAsync("kinds", "Account", "zoe", "--json");

        Assert.All([kinds, accounts, account, json], run => run.EndedWith(ExitCode.Done));
        Assert.Matches("(?m)^Account +commands +[1-9]", kinds.Output);
        Assert.Matches("^NAME GROUP +BYTES\nzoe  bank-[01] +39\n$", accounts.Output);
        Assert.Matches("^Account zoe: 39 bytes, group bank-[01] at index [0-9]+, version 1\n{\n  \"Balance\": 3", account.Output);
        Assert.Matches("(?m)^reminder interest in 24 h$", account.Output);
        Assert.Equal("zoe", JsonElement.Parse(json.Output).GetProperty("name").GetString());
    }

    [Fact]
    public async Task The_command_line_says_what_is_not_there()
    {
        var kind = await RunAsync("kinds", "account");
        var without = await CommandLine.RunAsync([], ["kinds", "--node", $"{service.Url}group"]);

        Assert.Equal(ExitCode.Failed, kind.ExitCode);
        Assert.Equal("raft: There are no actors of the kind account. There are Account.\n", kind.Error);
        Assert.Equal(ExitCode.Failed, without.ExitCode);
        Assert.StartsWith("raft: there are no replicated actors at this URL.", without.Error, StringComparison.Ordinal);
    }

    private Task<CommandRun> RunAsync(params string[] args) => CommandLine.RunAsync([], [.. args, "--node", Page]);
}
