using System.Text;
using System.Text.Json;
using Raft.Actors.AspNetCore.Answers;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Http.Documents;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Inspection;
using Raft.Testing.Services;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary><c>/api/messages</c> of a service with replicated actors, and <c>raft messages</c>.</summary>
public sealed class FailedMessageRoutesTests(PrinterService service) : IClassFixture<PrinterService>, IDisposable
{
    private const string Unknown = "00000000-0000-0000-0000-000000000001";

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = service.Url };

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task Each_operation_answers_its_example_as_the_services_document_says()
    {
        await service.ParkAsync("documented", "one");
        var operations = ReadDocument.Operations(await ReadDocument.FetchAsync(_http, "/openapi/v1.json"))
            .Where(operation => operation.Path.StartsWith("/ops/api/messages", StringComparison.Ordinal)).ToArray();
        var problems = new List<string>();
        foreach (var operation in operations)
        {
            foreach (var optional in operation.Said.Parameters!.Where(p => !p.Required).Prepend(null))
            {
                // No message has the id of the example, and a name needs a kind.
                var expected = operation.Path.Contains("{id}", StringComparison.Ordinal) ? 404
                    : optional?.Name == "name" ? 400
                    : 200;
                var value = optional is null ? null : DocumentedCall.ExampleOf(optional);
                using var request = DocumentedCall.Request(operation, $"{service.Url}".TrimEnd('/'), optional, value);
                problems.AddRange(await DocumentedCall.ProblemsAsync(_http, operation, request, status => status == expected));
            }
        }

        Assert.Equal(5, operations.Length);
        Assert.True(problems.Count == 0, string.Join('\n', problems));
    }

    [Theory]
    [InlineData("discard", "{}", 400, "Name a status, as in ?status=parked.")]
    [InlineData("discard?status=Parked", "{}", 400, "status is 'Parked'; it must be retrying, waiting, parked or refused.")]
    [InlineData("discard?status=parked&knd=Account", "{}", 400, "This request has the unknown parameter 'knd'")]
    [InlineData("discard?status=parked&kind=Printer&name=", "{}", 400, "name is empty")]
    [InlineData("discard?status=parked&name=kept", "{}", 400, "A name needs a kind")]
    [InlineData("discard?status=parked", "{\"kind\":\"Account\"}", 400, "This request has the unknown field 'kind'")]
    [InlineData("discard?status=parked&after=kept", "{}", 400, "after is invalid.")]
    [InlineData("discard?status=parked&kind=printer", "{}", 404, "There are no actors of the kind printer.")]
    [InlineData("17/discard?kind=Printer&name=kept", "{}", 400, "'17' is not the id of a message.")]
    [InlineData($"{Unknown}/discard?kind=Printer", "{}", 400, "Name the receiver")]
    [InlineData($"{Unknown}/discard?kind=Printer&name=kept", "{}", 404, $"Printer 'kept' has no failed message {Unknown}")]
    public async Task A_wrong_request_is_told_what_is_wrong_and_discards_nothing(string path, string body, int status, string why)
    {
        if (await service.ListAsync("kept") is []) await service.ParkAsync("kept", "one");
        using var content = new StringContent(body, Encoding.UTF8, "application/json");

        using var answer = await _http.PostAsync($"/ops/api/messages/{path}", content);

        Assert.StartsWith(why, await Problems.DetailOf(answer, status), StringComparison.Ordinal);
        Assert.Single(await service.ListAsync("kept"));
    }

    [Fact]
    public async Task Messages_are_listed_only_with_Actors_and_changed_only_with_AllowChanges()
    {
        await service.ParkAsync("guarded", "one");
        string[] view = ["--node", $"{service.Url}raft"];

        var listed = await CommandLine.ExpectAsync(ExitCode.Done, ["messages", .. view]);
        var discarded = await CommandLine.ExpectAsync(ExitCode.Failed, ["messages", "discard", "--all", "--yes", .. view]);
        var hidden = await CommandLine.ExpectAsync(ExitCode.Failed, ["messages", "--node", $"{service.Url}group"]);

        Assert.Contains("Printer guarded", listed, StringComparison.Ordinal);
        Assert.Contains("options.AllowChanges", discarded, StringComparison.Ordinal);
        Assert.Contains("options.Actors", hidden, StringComparison.Ordinal);
        Assert.Single(await service.ListAsync("guarded"));
    }

    [Fact]
    public async Task The_command_line_lists_and_resends_a_message_whose_texts_stay_text()
    {
        const string Name = "[red]a&name=b/\u001b[2J";
        var parked = await service.ParkAsync(Name, "one\n\u001b[31m", "two");
        string[] receiver = ["--kind", "Printer", "--name", Name];

        var listed = await RunAsync(["messages", .. receiver]);
        var actor = await RunAsync("kinds", "Printer", Name);
        var kinds = await RunAsync("kinds");
        await service.Actors.Get<Printer>(Name).TellAsync(new Refill());
        var resent = await RunAsync(["messages", "resend", $"{parked.Id}", .. receiver]);

        Assert.Equal(
            $$"""
            Printer [red]a&name=b/\u001b[2J: Print from Printer/desk
              id       {{parked.Id}}
              status   parked; failing since {{parked.FailedSince:u}}, 1 attempt, 1 behind it
              error    IOException: No paper for one\u000a\u001b[31m.
              content  {"Text":"one\n\u001B[31m"}

            """,
            listed);
        Assert.Contains("messages in its inbox: 2\n", actor, StringComparison.Ordinal);
        Assert.Matches("FAILED MESSAGES +RETRYING +WAITING +PARKED +BEHIND +REFUSED\nPrinter +0 +0 +[1-9]", kinds);
        Assert.Equal("Resent 1 message.\n", resent);
        await service.PrintedAsync(Name, "one\n\u001b[31m two");
    }

    [Fact]
    public async Task The_command_line_discards_all_pages()
    {
        await Task.WhenAll(Enumerable.Range(0, 101).Select(
            sender => service.Actors.Get<Printer>($"s{sender}").TellAsync(new Pass("flooded", ["one"]))));
        string[] receiver = ["--kind", "Printer", "--name", "flooded"];
        var first = await Eventually.GetAsync(
            () => RunAsync(["messages", .. receiver]), text => text.Contains("Continue with --after", StringComparison.Ordinal));

        var last = await RunAsync(["messages", "--after", first.Split(' ')[^1].Trim(), .. receiver]);
        var discarded = await RunAsync(["messages", "discard", "--all", "--yes", .. receiver]);

        Assert.StartsWith("Printer flooded: Print from Printer/s99\n", last, StringComparison.Ordinal);
        Assert.Equal("Discarded 101 messages.\n", discarded);
        Assert.Equal("There are no such messages.\n", await RunAsync(["messages", .. receiver]));
    }

    [Theory]
    [InlineData("yes", ExitCode.Failed, 1)]
    [InlineData("discard", ExitCode.Done, 0)]
    public async Task The_command_line_discards_only_after_the_word_is_typed(string typed, int exitCode, int left)
    {
        var id = (await service.ParkAsync(typed, "one")).Id;

        var printed = await Typist.AnswersAsync(typed, () => CommandLine.ExpectAsync(
            exitCode, ["messages", "discard", $"{id}", "--kind", "Printer", "--name", typed, "--node", $"{service.Url}ops"]));

        Assert.Contains($"This ends the message {id} of Printer {typed} for good.", printed, StringComparison.Ordinal);
        Assert.Equal(left, (await service.ListAsync(typed)).Count);
    }

    [Theory]
    [InlineData("name either the ID of one message, or --all.", "discard")]
    [InlineData("name either the ID of one message, or --all.", "discard", Unknown, "--all")]
    [InlineData("an ID needs the --kind and the --name of its receiver.", "resend", Unknown)]
    [InlineData("'../resend' is not the id of a message. See raft messages.", "resend", "../resend")]
    [InlineData("--kind is empty.", "discard", "--all", "--kind", "")]
    [InlineData("--name needs --kind.", "discard", "--all", "--name", "hall")]
    [InlineData("--kind before discard would be ignored. Put the options after discard.", "--kind", "A", "discard", "--all")]
    public async Task The_command_line_must_say_exactly_which_messages_it_means(string why, params string[] args) =>
        Assert.Equal(
            $"raft: {why}\n",
            await CommandLine.ExpectAsync(ExitCode.BadUsage, ["messages", .. args, "--node", $"{service.Url}ops"]));

    [Theory]
    [InlineData("")]
    [InlineData("?group=bank-1")]
    public async Task The_doctor_of_a_service_and_of_one_group_finds_parked_messages(string query)
    {
        await service.ParkAsync($"examined{query}", "one");

        var doctor = await _http.GetFromJsonAsync<DoctorAnswer>($"/ops/api/doctor{query}");

        var finding = Assert.Single(doctor!.Findings, finding => finding is { Subject: "messages", Severity: "warning" });
        Assert.Matches("^Printer has [0-9]+ messages? parked", finding.What);
    }

    [Fact]
    public void A_content_that_is_no_text_is_given_in_base64()
    {
        var failed = new FailedMessage("A", "a", Guid.Empty, "M", new byte[] { 0xff, 1 }, FailedMessageStatus.Waiting, "Why.");

        var json = JsonSerializer.Serialize(FailedMessageAnswer.Of(failed), JsonSerializerOptions.Web);

        Assert.Contains("\"content\":null,\"contentBytes\":\"/wE=\"", json, StringComparison.Ordinal);
    }

    private Task<string> RunAsync(params string[] args) =>
        CommandLine.ExpectAsync(ExitCode.Done, [.. args, "--node", $"{service.Url}ops"]);
}
