using System.CommandLine;
using System.CommandLine.Parsing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Formatting;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Commands.Using;
using Raft.Host.Rendering;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Host.Commands.Inspecting;

/// <summary><c>raft kinds</c>: shows the replicated actors of a service.</summary>
internal static class KindsCommand
{
    private const string Path = "/api/kinds";

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var kind = TextOption.Argument("KIND", "List the actors of this kind, such as Account.");
        var name = TextOption.Argument("NAME", "Show this actor: what it runs, its state, its reminders and its last commands.");
        var prefix = TextOption.Create("--prefix", "With KIND: list only actors whose names start with this text.");
        var after = TextOption.Create(
            "--after", "With KIND: continue a listing or a search with what the previous page printed.");
        var limit = NumberOption.Create(
            "--limit", "With KIND: maximum number of actors to show.", ApiLimits.DefaultPage, min: 1, ActorInspector.MaxPage);
        var consistency = KeyValueCommands.Consistency();
        var running = KindSearch.Flag("--running", "Show the oldest running commands, and what holds them up.");
        var methods = KindSearch.Flag("--methods", "Show each method's rate, failures and duration in the last five minutes.");
        var command = new ClientCommand(
            "kinds",
            "Show the replicated actors of a service: all kinds with their calls and the busiest actors, the actors of one kind, "
            + "those that an index finds, or one actor. --node is the URL of the service's dashboard, such as "
            + "http://localhost:5101/raft.",
            "the response of /api/kinds")
        {
            kind, name, prefix, after, limit, consistency, running, methods,
        };
        var search = new KindSearch(prefix, after, limit);
        foreach (var option in search.Options) command.Add(option);
        command.Validators.Add(line =>
        {
            if (ProblemOf(line, running, methods, kind, prefix, after, limit, consistency) is { } clash) line.AddError(clash);
            var namesKind = line.GetValue(kind) is { Length: > 0 } && line.GetValue(name) is null;
            if (search.ProblemOf(line, namesKind, consistency) is { } problem) line.AddError(problem);
        });
        return command.Does(
            (call, cancellationToken) => (call.Parsed.GetValue(kind), call.Parsed.GetValue(name)) switch
            {
                _ when call.Parsed.GetValue(running) => ShowRunningAsync(call, cancellationToken),
                _ when call.Parsed.GetValue(methods) => ShowMethodsAsync(call, cancellationToken),
                (null, _) => call.ShowAsync<KindsAnswer>(Path, KindsText.Write, cancellationToken),
                ({ } one, null) when search.IsAsked(call.Parsed) => search.RunAsync(call, one, cancellationToken),
                ({ } one, null) => ListAsync(
                    call, $"{PathOf(one)}?partial=true&{call.QueryOf(prefix, after, limit)}", cancellationToken),
                ({ } one, { } actor) => call.ShowAsync<ReplicatedActorAnswer>(
                    $"{PathOf(one)}/actor?name={Uri.EscapeDataString(actor)}&{call.QueryOf(consistency)}",
                    KindsText.Write,
                    cancellationToken),
            },
            "there are no replicated actors at this URL. Name the dashboard of one of their groups, such as "
            + "--node http://localhost:5101/raft; the service shows them if MapRaft has options.Actors.");
    }

    /// <summary>Fails after a partial list was printed, so that no script takes it for the whole one.</summary>
    public static void RequireWhole(IReadOnlyList<string>? silentGroups)
    {
        if (silentGroups is null) return;
        var names = Readable.Printable(string.Join(", ", silentGroups));
        throw new CommandFailedException($"the list is incomplete: there is no response from {names}.", ExitCode.NotNow);
    }

    /// <summary>Says how to get the next page, if there is one.</summary>
    public static Task OfferMoreAsync(ClientCall call, string? next) => call.IsJson || next is null
        ? Task.CompletedTask
        : call.Error.WriteLineAsync($"There are more actors. Continue with --after '{Readable.Printable(next)}'");

    /// <summary>Says why a part of the line would be ignored beside one of two flags; null if none would.</summary>
    private static string? ProblemOf(CommandResult line, Option running, Option methods, params Symbol[] others) =>
        others.Prepend(methods).Prepend(running).Where(one => IsGiven(line, one)).ToArray() is [var one, var other, ..]
        && (one == running || one == methods)
            ? $"{one.Name} can't be combined with {other.Name}."
            : null;

    private static bool IsGiven(CommandResult line, Symbol symbol) => symbol is Option option
        ? line.GetResult(option) is { Implicit: false }
        : line.GetResult((Argument)symbol) is { Tokens.Count: > 0 };

    private static async Task ShowRunningAsync(ClientCall call, CancellationToken stop)
    {
        var answer = await call.ShowAsync<RunningAnswer>("/api/running", RunningText.Write, stop).ConfigureAwait(false);
        RequireLeaders(answer.SilentGroups);
    }

    private static async Task ShowMethodsAsync(ClientCall call, CancellationToken stop)
    {
        var answer = await call.ShowAsync<MethodsAnswer>("/api/methods", RunningText.Write, stop).ConfigureAwait(false);
        RequireLeaders(answer.SilentGroups);
        if (answer.SilentProcesses.Count == 0) return;
        var names = Readable.Printable(string.Join(", ", answer.SilentProcesses));
        throw new CommandFailedException($"the list lacks the runs of {names}.", ExitCode.NotNow);
    }

    private static void RequireLeaders(IReadOnlyList<string> silentGroups)
    {
        if (silentGroups.Count == 0) return;
        var names = Readable.Printable(string.Join(", ", silentGroups));
        throw new CommandFailedException($"the list lacks {names}: {RunningText.Silence}", ExitCode.NotNow);
    }

    private static async Task ListAsync(ClientCall call, string path, CancellationToken cancellationToken)
    {
        var page = await call.ShowAsync<ActorPageAnswer>(path, KindsText.Write, cancellationToken).ConfigureAwait(false);
        await OfferMoreAsync(call, page.Next).ConfigureAwait(false);
        RequireWhole(page.SilentGroups);
    }

    private static string PathOf(string kind) => $"{Path}/{Uri.EscapeDataString(kind)}";
}
