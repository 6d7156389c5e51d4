using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.AspNetCore;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Http.Documents;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Workflows;
using Raft.Testing.Services;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary><c>/api/workflows</c> of a service, and <c>raft workflows</c>.</summary>
public sealed partial class WorkflowRoutesTests(WorkflowService service) : IClassFixture<WorkflowService>, IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = service.Url };

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task Each_operation_answers_its_example_as_the_services_document_says()
    {
        await service.PauseAsync("o-17");
        var operations = ReadDocument.Operations(await ReadDocument.FetchAsync(_http, "/openapi/v1.json"))
            .Where(operation => operation.Path.StartsWith("/ops/api/workflows", StringComparison.Ordinal)).ToArray();
        var problems = new List<string>();
        ReadOperation Ending(string verb) => operations.Single(one => one.Path.EndsWith(verb, StringComparison.Ordinal));
        var (force, terminate) = (Ending("force-cancel"), Ending("terminate"));
        foreach (var operation in operations.Except([force, terminate])) await CallAsync(operation, 200);
        await service.BecomesAsync("o-17", WorkflowStatus.Paused);
        await CallAsync(force, 200);

        // The workflow of the examples can end only once.
        await service.BecomesAsync("o-17", WorkflowStatus.Undone);
        await CallAsync(terminate, 409);
        Assert.Equal(7, operations.Length);
        Assert.True(problems.Count == 0, string.Join('\n', problems));

        async Task CallAsync(ReadOperation operation, int expected)
        {
            foreach (var optional in operation.Said.Parameters!.Where(p => !p.Required).Prepend(null))
            {
                var value = optional is null ? null : DocumentedCall.ExampleOf(optional);
                using var request = DocumentedCall.Request(operation, $"{service.Url}".TrimEnd('/'), optional, value);
                problems.AddRange(await DocumentedCall.ProblemsAsync(_http, operation, request, status => status == expected));
            }
        }
    }

    [Theory]
    [InlineData("GET ?status=Paused", 400, "status is 'Paused'; it must be running, undoing, paused,")]
    [InlineData("GET ?after=kept", 400, "after is invalid.")]
    [InlineData("GET ?kind=Printer", 404, "This build has no workflows of the kind Printer. It has Checkout.")]
    [InlineData("GET /Checkout/timeline?id=Kept", 404, "Checkout 'Kept' was not started, or has expired.")]
    [InlineData("POST /Checkout/terminate", 400, "Name a workflow")]
    [InlineData("POST /Checkout/terminate?id=kept&dryRun=true", 400, "This request has the unknown parameter 'dryRun'")]
    [InlineData("POST /Checkout/terminate?id=Kept", 409, "Checkout 'Kept' was not started, or has expired")]
    [InlineData("POST /checkout/terminate?id=kept", 404, "This build has no workflows of the kind checkout.")]
    [InlineData("POST /resume?id=kept", 400, "This request has the unknown parameter 'id'")]
    [InlineData("POST /resume?kind=", 400, "kind is empty")]
    public async Task A_wrong_request_is_told_what_is_wrong_and_changes_nothing(string line, int status, string why)
    {
        await service.PauseAsync("kept");
        var before = (await service.Workflows.FindAsync("Checkout", "kept"))!.Events;
        using var request = new HttpRequestMessage(new(line.Split(' ')[0]), $"/ops/api/workflows{line.Split(' ')[1]}");
        if (request.Method == HttpMethod.Post) request.Content = new StringContent("{}", Encoding.UTF8, "application/json");

        using var answer = await _http.SendAsync(request);

        Assert.StartsWith(why, await Problems.DetailOf(answer, status), StringComparison.Ordinal);
        var after = (await service.Workflows.FindAsync("Checkout", "kept"))!;
        Assert.Equal(before, after.Events);
        Assert.Equal(WorkflowStatus.Paused, after.Info.Status);
    }

    [Fact]
    public async Task Workflows_are_listed_only_with_Actors_and_changed_only_with_AllowChanges()
    {
        await service.PauseAsync("guarded");
        string[] view = ["--node", $"{service.Url}raft"];

        var listed = await CommandLine.ExpectAsync(ExitCode.Done, ["workflows", .. view]);
        var one = await CommandLine.ExpectAsync(
            ExitCode.Failed, ["workflows", "cancel", "Checkout", "guarded", "--yes", .. view]);
        var all = await CommandLine.ExpectAsync(ExitCode.Failed, ["workflows", "resume", "--all", "--yes", .. view]);
        var hidden = await CommandLine.ExpectAsync(ExitCode.Failed, ["workflows", "--node", $"{service.Url}group"]);

        Assert.Matches("Checkout +guarded +paused", listed);
        Assert.All([one, all], text => Assert.Contains("options.AllowChanges", text, StringComparison.Ordinal));
        Assert.Contains("options.Actors", hidden, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_administrators_reach_workflows_and_the_audit_trail_has_their_orders()
    {
        const string Root = "the-token-of-the-operators";
        await service.PauseAsync("audited");
        var inspector = service.Services.GetRequiredService<ActorInspector>();
        await using var node = await TestNode.StartAsync(stateMachine: () => new KeyValueStore());
        await using var guarded = await TestService.StartAsync(
            node,
            app => app.MapRaft("/r", o =>
                (o.IssueTokens, o.IsKeyValueStore, o.AllowChanges, o.Token, o.Actors) = (true, true, true, Root, "bank")),
            services => services.AddSingleton(inspector).AddKeyedSingleton("bank", inspector));
        var (http, order) = (guarded.Http, "/r/api/workflows/Checkout/terminate?id=audited");
        http.DefaultRequestHeaders.Authorization = new("Bearer", Root);

        using var terminated = await http.PostAsJsonAsync(order, new { });
        using var created = await http.PostAsJsonAsync("/r/api/tokens", new { name = "app", role = "write" });

        Assert.Equal("terminated", (await terminated.Content.ReadFromJsonAsync<WorkflowOrderAnswer>())!.Workflow.Status);
        Assert.Contains($"POST {order}", await http.GetStringAsync("/r/api/audit"), StringComparison.Ordinal);
        var token = (await created.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("token").GetString();
        http.DefaultRequestHeaders.Authorization = new("Bearer", token);
        Assert.Equal(403, (int)(await http.PostAsJsonAsync(order, new { })).StatusCode);
        foreach (var path in (string[])["", "/Checkout/timeline?id=audited"])
            Assert.Equal(403, (int)(await http.GetAsync($"/r/api/workflows{path}")).StatusCode);
    }

    [Fact]
    public async Task The_command_line_shows_a_timeline_whose_texts_stay_text()
    {
        const string Id = "[red]a&id=b/\u001b[2J";
        await service.PauseAsync(Id, "x\u001b[31m");
        await service.MendAsync(Id);
        var listed = await RunAsync(ExitCode.Done, "--status", "paused", "--kind", "Checkout");
        var resumed = await RunAsync(ExitCode.Done, "resume", "Checkout", Id, "--yes");
        await service.WaitsAsync(Id);
        await service.Actors.GetWorkflow<Purchase>(Id).SignalAsync(new Refill());

        var shown = await RunAsync(ExitCode.Done, "show", "Checkout", Id);

        Assert.Contains(@"[red]a&id=b/\u001b[2J", listed, StringComparison.Ordinal);
        Assert.DoesNotContain('\u001b', listed);
        Assert.Equal("Checkout [red]a&id=b/\\u001b[2J is running.\n", resumed);
        Assert.Equal(
            """
            Checkout [red]a&id=b/\u001b[2J is running.
              started    T
              version    1
              input      "x\u001B[31m"
              unread     Refill {}, since T

            T     1  step charge: done after T
                                          "c-1"
            T     2  call Printer/[red]a&id=b/\u001b[2J Print {"Text":"x\u001B[31m"}: done after T, 2 attempts
                                          failed at T: IOException: No paper for x\u001b[31m.
            T        paused: Step 2, …
            T        resumed
            T     3  receive Signature: waiting until T
            T        signalled Refill: {}

            """,
            Regex.Replace(Times().Replace(shown, "T"), "(?<=paused: Step 2, ).*", "…"));
    }

    [Fact]
    public async Task A_cancellation_that_leaves_a_workflow_paused_fails_and_names_the_two_ways_on()
    {
        await service.PauseAsync("forced");

        var cancelled = await RunAsync(ExitCode.Failed, "cancel", "Checkout", "forced", "--yes");
        var shown = await RunAsync(ExitCode.Done, "show", "Checkout", "forced");
        await RunAsync(ExitCode.Done, "cancel", "Checkout", "forced", "--force", "--yes");

        Assert.Contains("The cancellation is recorded, but the workflow stays paused", cancelled, StringComparison.Ordinal);
        Assert.Contains("raft workflows resume, and raft workflows cancel --force", cancelled, StringComparison.Ordinal);
        Assert.Contains("It is cancelled, and goes on only after", shown, StringComparison.Ordinal);
        await service.BecomesAsync("forced", WorkflowStatus.Undone);
    }

    [Fact]
    public async Task The_command_line_lists_and_resumes_all_pages()
    {
        string[] ids = [.. Enumerable.Range(0, 101).Select(i => $"many{i}")];
        await Task.WhenAll(ids.Select(id => service.PauseAsync(id)));
        await Task.WhenAll(ids.Select(service.MendAsync));

        var first = await RunAsync(ExitCode.Done, "--status", "paused");
        var second = await RunAsync(ExitCode.Done, "--status", "paused", "--after", first.Split(' ')[^1].Trim());
        var resumed = await RunAsync(ExitCode.Done, "resume", "Checkout", "--all", "--yes");

        Assert.Equal(ids.Length, Regex.Count(first + second, "Checkout +many"));
        Assert.Matches("^Resumed 1[01][0-9] workflows.\n$", resumed);
        await Task.WhenAll(ids.Select(service.WaitsAsync));
    }

    [Theory]
    [InlineData("yes", ExitCode.Failed, false)]
    [InlineData("terminate", ExitCode.Done, true)]
    public async Task The_command_line_terminates_only_after_the_word_is_typed(string typed, int exitCode, bool ends)
    {
        await service.PauseAsync(typed);

        var printed = await Typist.AnswersAsync(typed, () => RunAsync(exitCode, "terminate", "Checkout", typed));

        Assert.Contains("The workflow ends at once, and nothing is undone.", printed, StringComparison.Ordinal);
        Assert.Equal(ends, (await service.Workflows.FindAsync("Checkout", typed))!.Info.EndedAt is not null);
    }

    [Theory]
    [InlineData("name the KIND and the ID of a workflow.", "terminate", "Checkout")]
    [InlineData("name the KIND and the ID of a workflow, or use --all.", "resume")]
    [InlineData("name either the ID of one workflow, or --all.", "resume", "Checkout", "a", "--all")]
    [InlineData("KIND or ID is empty.", "resume", "", "--all")]
    [InlineData("--kind before resume would be ignored. It only applies to the list.", "--kind", "A", "resume", "--all")]
    public async Task The_command_line_must_say_exactly_which_workflows_it_means(string why, params string[] args) =>
        Assert.Equal($"raft: {why}\n", await RunAsync(ExitCode.BadUsage, args));

    [Fact]
    public async Task The_doctor_and_the_kinds_count_paused_workflows_and_lead_to_their_command()
    {
        await service.PauseAsync("examined");
        string[] ops = ["--node", $"{service.Url}ops"];

        var doctor = await _http.GetFromJsonAsync<DoctorAnswer>("/ops/api/doctor");
        var kinds = await CommandLine.ExpectAsync(ExitCode.Done, ["kinds", .. ops]);
        var actor = await CommandLine.ExpectAsync(ExitCode.Done, ["kinds", "Checkout", "examined", .. ops]);
        var found = await CommandLine.ExpectAsync(
            ExitCode.Done, ["kinds", "Checkout", "--by", "ByStatus", "--is", "Paused", .. ops]);

        var finding = Assert.Single(doctor!.Findings, finding => finding is { Subject: "workflows", Severity: "warning" });
        Assert.Matches("^Checkout has [0-9]+ paused workflows?.$", finding.What);
        Assert.Contains("raft workflows resume", finding.Advice, StringComparison.Ordinal);
        Assert.DoesNotContain(doctor.Findings, finding => finding is { Severity: "problem", Subject: "indexes" });
        Assert.Matches("WORKFLOWS +PAUSED\nCheckout +[1-9]", kinds);
        Assert.Contains("raft workflows show", actor, StringComparison.Ordinal);
        Assert.Contains("\"Status\": \"Paused\"", actor, StringComparison.Ordinal);
        Assert.Contains("examined", found, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_workflow_is_not_imported_since_nothing_would_wake_it()
    {
        using var body = new StringContent("""{"name":"imported","state":{}}""", Encoding.UTF8, "application/json");

        using var answer = await _http.PostAsync("/ops/api/kinds/Checkout/import", body);

        Assert.StartsWith("Checkout is a workflow", await Problems.DetailOf(answer, 400), StringComparison.Ordinal);
    }

    [GeneratedRegex(@"\d{4}-\d\d-\d\d \d\d:\d\d:\d\dZ|(?<=after )[\d.]+ \S?s")]
    private static partial Regex Times();

    private Task<string> RunAsync(int exitCode, params string[] args) =>
        CommandLine.ExpectAsync(exitCode, ["workflows", .. args, "--node", $"{service.Url}ops"]);
}
