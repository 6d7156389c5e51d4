using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;
using Raft.Host.Client;
using Raft.Host.Commands.Inspecting;
using Raft.Host.Commands.Shared;
using Raft.Host.Commands.Using;
using Raft.Host.Rendering;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Host.Commands.Operating;

/// <summary><c>raft messages</c>: lists, resends and discards the failed messages of replicated actors.</summary>
internal static class MessagesCommand
{
    private const string Path = "/api/messages";
    private const string Any = "any";
    private const string Discard = "discard";
    private const string NoRoute = "this URL does not list failed messages. Name the dashboard of a service whose MapRaft has "
        + "options.Actors, such as --node http://localhost:5101/raft.";

    private static readonly string[] Statuses = ["parked", "refused", "waiting", "retrying"];

    /// <summary>Creates the command with its subcommands resend and discard.</summary>
    public static Command Create()
    {
        var (kind, name) = (KindOption(), NameOption());
        var status = ChoiceOption.Create("--status", "Only messages with this status.", [Any, .. Statuses]);
        var after = new Option<string>("--after") { Description = "Continue a listing where the previous page said." };
        var limit = NumberOption.Limit("messages", ActorInspector.MaxPage);
        var consistency = KeyValueCommands.Consistency();
        var command = new ClientCommand(
            "messages",
            "Show the messages and reminders that replicated actors could not handle, or resend or discard them. --node is the "
            + "URL of the service's dashboard, such as http://localhost:5101/raft.",
            "the response of /api/messages")
        {
            kind, name, status, after, limit, consistency,
        };
        command.Does((call, cancellationToken) => ListAsync(
            call,
            QueryOf(
                ("kind", call.Parsed.GetValue(kind)),
                ("name", call.Parsed.GetValue(name)),
                ("status", call.Parsed.GetValue(status) is var only and not Any ? only : null),
                ("partial", "true"),
                ("after", call.Parsed.GetValue(after)),
                ("limit", call.Parsed.GetValue(limit).ToString(CultureInfo.InvariantCulture)),
                ("consistency", call.Parsed.GetValue(consistency))),
            cancellationToken), NoRoute);
        AddOrder(command, "resend", "Try messages again now, with all attempts of their policy.");
        AddOrder(command, Discard, "End messages without handling them; those behind them go on. This can't be undone.");
        return command;
    }

    private static Option<string> KindOption() => new("--kind") { Description = "Only messages for actors of this kind." };

    private static Option<string> NameOption() => new("--name") { Description = "With --kind: only messages for this actor." };

    private static string QueryOf(params (string Name, string? Value)[] parameters) => string.Join(
        '&', parameters.Where(one => one.Value is not null).Select(one => $"{one.Name}={Uri.EscapeDataString(one.Value!)}"));

    private static CommandFailedException BadUsage(string why) => new(why, ExitCode.BadUsage);

    private static async Task ListAsync(ClientCall call, string query, CancellationToken cancellationToken)
    {
        var page = await call.ShowAsync<FailedMessagesAnswer>($"{Path}?{query}", MessagesText.Write, cancellationToken)
            .ConfigureAwait(false);
        if (!call.IsJson && page.Next is { } next)
            await call.Error.WriteLineAsync(
                $"There are more messages. Continue with --after {Readable.Printable(next)}", CancellationToken.None)
                .ConfigureAwait(false);
        KindsCommand.RequireWhole(page.SilentGroups);
    }

    private static void AddOrder(ClientCommand messages, string verb, string description)
    {
        var id = TextOption.Argument("ID", "One message, as raft messages lists it. It needs --kind and --name.");
        var all = new Option<bool>("--all") { Description = "All messages with the status, instead of one." };
        var status = ChoiceOption.Create("--status", "With --all: the status of the messages.", Statuses);
        var (kind, name) = (KindOption(), NameOption());
        var yes = new Option<bool>("--yes") { Description = "Don't ask for confirmation." };
        var command = messages.AddSubcommand(verb, description, id, all, status, kind, name);
        if (verb == Discard) command.Add(yes);
        command.Does(async (call, cancellationToken) =>
        {
            var parsed = call.Parsed;
            var early = messages.Options.FirstOrDefault(one => !one.Recursive && parsed.GetResult(one) is { Implicit: false });
            if (early is not null) throw BadUsage($"{early.Name} before {verb} would be ignored. Put the options after {verb}.");
            var order = new Order(
                verb, parsed.GetValue(kind), parsed.GetValue(name), parsed.GetValue(id), parsed.GetValue(status)!);
            order.Check(parsed.GetValue(all), hasStatus: parsed.GetResult(status) is { Implicit: false });
            if (verb == Discard && !parsed.GetValue(yes))
                await ConfirmAsync(call, order, cancellationToken).ConfigureAwait(false);
            var done = await SendAsync(call, order, cancellationToken).ConfigureAwait(false);
            await call.PrintAsync(
                done,
                JsonSerializer.Serialize(done, NodeApi.Json),
                (output, _) => MessagesText.WriteDone(output, verb == Discard ? "Discarded" : "Resent", done.Count))
                .ConfigureAwait(false);
        }, $"this URL can't {verb} messages: the service needs Raft:Api:AllowChanges; "
            + "with MapRaft, options.Actors and options.AllowChanges.");
    }

    private static async Task ConfirmAsync(ClientCall call, Order order, CancellationToken cancellationToken)
    {
        var what = order.Id is null ? $"all {order.Status} messages" : $"the message {order.Id}";
        var whose = order.Name is null ? $"every {order.Kind ?? "actor"}" : $"{order.Kind} {order.Name}";
        await call.Error.WriteLineAsync(
            Readable.Printable($"This ends {what} of {whose} for good."), CancellationToken.None).ConfigureAwait(false);
        await Confirmation.RequireAsync(Discard, call.Error, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Each request takes one page, so that none outlasts its timeout.</summary>
    private static async Task<ResolvedMessagesAnswer> SendAsync(ClientCall call, Order order, CancellationToken cancellationToken)
    {
        var done = new ResolvedMessagesAnswer(Count: 0, Next: "");
        try
        {
            while (done.Next is { } after)
            {
                var (page, _) = await call.Api.WriteAsync<ResolvedMessagesAnswer>(
                    HttpMethod.Post, order.PathAfter(after is "" ? null : after), JsonContent.Create(new { }),
                    idempotencyKey: null, cancellationToken)
                    .ConfigureAwait(false);
                done = new(done.Count + page.Count, order.Id is null ? page.Next : null);
            }

            return done;
        }
        catch (CommandFailedException e) when (done.Count > 0)
        {
            throw new CommandFailedException($"it stopped after {done.Count} messages: {e.Message}", ExitCode.OutcomeUnknown);
        }
    }

    /// <summary>What to resend or discard: one message, or without an id all that have the status.</summary>
    private sealed record Order(string Verb, string? Kind, string? Name, string? Id, string Status)
    {
        /// <exception cref="CommandFailedException">The command line does not say exactly which messages it means.</exception>
        public void Check(bool isAll, bool hasStatus)
        {
            if (isAll == (Id is not null)) throw BadUsage("name either the ID of one message, or --all.");
            if (Kind is "" || Name is "") throw BadUsage($"{(Kind is "" ? "--kind" : "--name")} is empty.");
            if (Kind is null && Name is not null) throw BadUsage("--name needs --kind.");
            if (isAll) return;
            if (!Guid.TryParseExact(Id, "D", out _)) throw BadUsage($"'{Id}' is not the id of a message. See raft messages.");
            if (Name is null) throw BadUsage("an ID needs the --kind and the --name of its receiver.");
            if (hasStatus) throw BadUsage("--status needs --all.");
        }

        public string PathAfter(string? after) => Id is null
            ? $"{Path}/{Verb}?{QueryOf(("status", Status), ("kind", Kind), ("name", Name), ("after", after))}"
            : $"{Path}/{Guid.Parse(Id)}/{Verb}?{QueryOf(("kind", Kind), ("name", Name))}";
    }
}
