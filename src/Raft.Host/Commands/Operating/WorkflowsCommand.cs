using System.CommandLine;
using System.Text.Json;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Formatting;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Commands.Using;
using Raft.Host.Rendering;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Host.Commands.Operating;

/// <summary><c>raft workflows</c>: lists, shows, resumes, cancels and terminates the workflows of a service.</summary>
internal static class WorkflowsCommand
{
    private const string Path = "/api/workflows";
    private const string Any = "any";
    private const string NoRoute = "this URL does not show workflows. Name the dashboard of a service whose MapRaft has "
        + "options.Actors, such as --node http://localhost:5101/raft.";

    private const string NoChanges = "this URL can't change workflows: the service needs Raft:Api:AllowChanges; "
        + "with MapRaft, options.Actors and options.AllowChanges.";

    /// <summary>Creates the command with its subcommands.</summary>
    public static Command Create()
    {
        var kind = TextOption.Create("--kind", "Only workflows of this class, such as Checkout.");
        var status = ChoiceOption.Create("--status", "Only workflows with this status.", [Any, .. WorkflowAnswer.Statuses.Keys]);
        var after = TextOption.Create("--after", "Continue a listing where the previous page said.");
        var limit = NumberOption.Limit("workflows", ActorInspector.MaxPage);
        var command = new ClientCommand(
            "workflows",
            "List the workflows of a service, the newest first; or show, resume, cancel or terminate one. --node is the URL of "
            + "the service's dashboard, such as http://localhost:5101/raft.",
            "the response of /api/workflows")
        {
            kind, status, after, limit,
        };
        command.Does((call, stop) => ListAsync(
            call,
            call.Parsed.GetValue(status) is Any ? call.QueryOf(kind, after, limit) : call.QueryOf(kind, status, after, limit),
            stop), NoRoute);
        AddShow(command);
        AddResume(command);
        AddCancel(command);
        AddTerminate(command);
        return command;
    }

    private static Option<bool> Flag(string name, string description) => new(name) { Description = description };

    private static Option<bool> Yes() => Flag("--yes", "Don't ask for confirmation.");

    private static CommandFailedException BadUsage(string why) => new(why, ExitCode.BadUsage);

    private static async Task ListAsync(ClientCall call, string query, CancellationToken stop)
    {
        var page = await call.ShowAsync<WorkflowsAnswer>($"{Path}?{query}", WorkflowsText.Write, stop).ConfigureAwait(false);
        if (!call.IsJson && page.Next is { } next)
            await call.Error.WriteLineAsync($"There are more workflows. Continue with --after {Readable.Printable(next)}", stop)
                .ConfigureAwait(false);
    }

    private static void AddShow(ClientCommand workflows)
    {
        var consistency = KeyValueCommands.Consistency();
        Add(workflows, "show", "Show a workflow's steps, and what it waits for.", NoRoute, [consistency], (call, one, stop) =>
            call.ShowAsync<WorkflowTimelineAnswer>(
                $"{one.PathOf("timeline")}&{call.QueryOf(consistency)}", WorkflowsText.Write, stop));
    }

    private static void AddResume(ClientCommand workflows)
    {
        var (all, yes) = (Flag("--all", "All paused workflows, or all of KIND, instead of one."), Yes());
        var description = $"Let a paused workflow go on. {WorkflowDocument.Resuming}";
        Add(workflows, "resume", description, NoChanges, [all, yes], (call, one, stop) => call.Parsed.GetValue(all)
            ? ResumeAllAsync(call, one, yes, stop)
            : OrderAsync(call, one, "resume", WorkflowDocument.Resuming, yes, stop));
    }

    private static void AddCancel(ClientCommand workflows)
    {
        var (force, yes) = (Flag("--force", $"For a paused workflow. {WorkflowDocument.Forcing}"), Yes());
        var description = $"Have a workflow undo its work. {WorkflowDocument.Cancelling}";
        Add(workflows, "cancel", description, NoChanges, [force, yes], (call, one, stop) => call.Parsed.GetValue(force)
            ? OrderAsync(call, one, "force-cancel", WorkflowDocument.Forcing, yes, stop)
            : OrderAsync(call, one, "cancel", WorkflowDocument.Cancelling, yes, stop));
    }

    private static void AddTerminate(ClientCommand workflows)
    {
        var yes = Yes();
        Add(workflows, "terminate", WorkflowDocument.Terminating, NoChanges, [yes], (call, one, stop) =>
            OrderAsync(call, one, "terminate", WorkflowDocument.Terminating, yes, stop));
    }

    private static void Add(
        ClientCommand workflows, string name, string description, string ifNoRoute, Option[] options,
        Func<ClientCall, Target, CancellationToken, Task> action)
    {
        var kind = TextOption.Argument("KIND", "The workflow's class, such as Checkout.");
        var id = TextOption.Argument("ID", "The workflow's id.");
        workflows.AddSubcommand(name, description, [kind, id, .. options]).Does((call, stop) =>
        {
            var parsed = call.Parsed;
            var early = workflows.Options.FirstOrDefault(one => !one.Recursive && parsed.GetResult(one) is { Implicit: false });
            if (early is not null) throw BadUsage($"{early.Name} before {name} would be ignored. It only applies to the list.");
            var target = new Target(parsed.GetValue(kind), parsed.GetValue(id));
            return target is { Kind: "" } or { Id: "" } ? throw BadUsage("KIND or ID is empty.") : action(call, target, stop);
        }, ifNoRoute);
    }

    private static async Task ConfirmAsync(ClientCall call, string word, string text, Option<bool> yes, CancellationToken stop)
    {
        if (call.Parsed.GetValue(yes)) return;
        await call.Error.WriteLineAsync(Readable.Printable(text), CancellationToken.None).ConfigureAwait(false);
        await Confirmation.RequireAsync(word, call.Error, stop).ConfigureAwait(false);
    }

    /// <summary>A script must not take a workflow that is still paused for one that goes on.</summary>
    private static async Task OrderAsync(
        ClientCall call, Target one, string verb, string effect, Option<bool> yes, CancellationToken stop)
    {
        var path = one.PathOf(verb);
        await ConfirmAsync(call, verb, $"{one.Kind} {one.Id}: {effect}", yes, stop).ConfigureAwait(false);
        var (answer, text) = await PostAsync<WorkflowOrderAnswer>(call, path, stop).ConfigureAwait(false);
        await call.PrintAsync(answer, text, (output, _) => WorkflowsText.Write(output, answer.Workflow)).ConfigureAwait(false);
        if (answer.Advice is not { } advice) return;
        throw new CommandFailedException(
            verb == "cancel" ? $"{advice} The commands are raft workflows resume, and raft workflows cancel --force." : advice);
    }

    /// <summary>Each request takes one page, so that none outlasts its timeout.</summary>
    private static async Task ResumeAllAsync(ClientCall call, Target some, Option<bool> yes, CancellationToken stop)
    {
        if (some.Id is not null) throw BadUsage("name either the ID of one workflow, or --all.");
        var what = $"This resumes every paused {some.Kind ?? "workflow"}. {WorkflowDocument.Resuming}";
        await ConfirmAsync(call, "resume", what, yes, stop).ConfigureAwait(false);
        var path = $"{Path}/resume?{(some.Kind is null ? "" : $"kind={Uri.EscapeDataString(some.Kind)}&")}";
        var done = new ResumedWorkflowsAnswer(Count: 0, StillPaused: 0, Next: "");
        try
        {
            while (done.Next is { } after)
            {
                var query = after is "" ? "" : $"after={Uri.EscapeDataString(after)}";
                var (page, _) = await PostAsync<ResumedWorkflowsAnswer>(call, path + query, stop).ConfigureAwait(false);
                done = new(done.Count + page.Count, done.StillPaused + page.StillPaused, page.Next);
            }
        }
        catch (CommandFailedException e) when (done.Count > 0)
        {
            throw new CommandFailedException($"it stopped after {done.Count} workflows: {e.Message}", ExitCode.OutcomeUnknown);
        }

        await call.PrintAsync(done, JsonSerializer.Serialize(done, NodeApi.Json), WorkflowsText.Write).ConfigureAwait(false);
        if (done.StillPaused > 0)
            throw new CommandFailedException(
                $"{Readable.Count(done.StillPaused, "workflow")} could not go on. raft workflows --status paused says why.");
    }

    private static Task<(T Answer, string Text)> PostAsync<T>(ClientCall call, string path, CancellationToken stop) =>
        call.Api.WriteAsync<T>(HttpMethod.Post, path, JsonContent.Create(new { }), idempotencyKey: null, stop);

    /// <summary>The workflows that the command line names.</summary>
    private sealed record Target(string? Kind, string? Id)
    {
        /// <exception cref="CommandFailedException">It does not name one workflow.</exception>
        public string PathOf(string verb) => Kind is null || Id is null
            ? throw BadUsage($"name the KIND and the ID of a workflow{(verb == "resume" ? ", or use --all" : "")}.")
            : $"{Path}/{Uri.EscapeDataString(Kind)}/{verb}?id={Uri.EscapeDataString(Id)}";
    }
}
