using System.CommandLine;
using System.Text.Json.Nodes;
using Raft.Host.Access;
using Raft.Host.Answers;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Rendering;
using Raft.Programs.Security;

namespace Raft.Host.Commands;

/// <summary><c>raft token</c> and <c>raft audit</c>: who may use the API, and who did what.</summary>
internal static class AccessCommands
{
    private const string Tokens = "/api/tokens";

    /// <summary>How a server begins to refuse a field that it does not know.</summary>
    private const string UnknownField = "Send the name and the role";

    public static Command CreateToken()
    {
        var command = new ClientCommand(
            "token", "Create, list and revoke the tokens of the API, or print a login link.", "the response of the API");
        AddCreate(command);
        Does(
            command.AddSubcommand("list", "List the tokens, without their secrets."),
            (call, cancellationToken) => call.ShowAsync<TokensAnswer>(Tokens, AccessText.Write, cancellationToken));
        AddRevoke(command);
        command.AddSubcommand("link", "Print a login link for the dashboard of this node or gateway.").Does(LinkAsync);
        return command;
    }

    public static Command CreateAudit()
    {
        var limit = NumberOption.Create("--limit", "Number of records.", standard: 50, min: 1, AccessState.MaxPage);
        var before = PositionOption.Create("--before", "Show only records with a lower index.");
        var command = new ClientCommand("audit", "Show who did what, when and from where.", "the records") { limit, before };
        Does(command, (call, cancellationToken) => call.ShowAsync<AuditAnswer>(
            $"/api/audit?limit={call.Parsed.GetValue(limit)}&before={call.Parsed.GetValue(before) ?? long.MaxValue}",
            AccessText.Write,
            cancellationToken));
        return command;
    }

    private static void AddCreate(ClientCommand tokens)
    {
        var name = new Argument<string?>("NAME") { Description = "Who uses the token.", Arity = ArgumentArity.ZeroOrOne };
        var role = ChoiceOption.Create("--role", "What the token allows.", [.. Roles.ByName.Keys]);
        var command = tokens.AddSubcommand("create", "Create a token, and print its secret.");
        command.Add(name);
        command.Add(role);
        var expires = new Option<string?>("--expires") { Description = $"How long the token is valid: {TokenLifetime.Rule}" };
        expires.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var text }] && TokenLifetime.Parse(text) is null)
                result.AddError($"--expires must be {TokenLifetime.Rule}");
        });
        command.Add(expires);
        var prefixes = new Option<string[]>("--prefix")
        {
            Description = "Limit the token to the keys that start with this, such as shop/. Repeat it for several.",
        };
        command.Add(prefixes);
        Does(command, async (call, cancellationToken) =>
        {
            var owner = call.Parsed.GetValue(name) ?? $"{call.Parsed.GetValue(role)}-{Random.Shared.Next():x8}";
            var wanted = new JsonObject { ["name"] = owner, ["role"] = call.Parsed.GetValue(role) };
            if (call.Parsed.GetValue(expires) is { } life) wanted["expiresIn"] = life;
            if (call.Parsed.GetValue(prefixes) is { Length: > 0 } limits)
                wanted["prefixes"] = TokenPrefixes.Problem(limits, Roles.ByName[call.Parsed.GetValue(role)!]) is { } problem
                    ? throw new CommandFailedException(problem, ExitCode.BadUsage)
                    : new JsonArray([.. limits.Select(prefix => JsonValue.Create(prefix))]);
            var text = await PostAsync(call.Api, wanted, cancellationToken).ConfigureAwait(false);
            await call.PrintAsync(call.Api.Parse<NewTokenAnswer>(text), text, (output, token) =>
            {
                var keys = token.Prefixes is { } given ? $" for the keys that start with {AccessText.Quoted(given)}" : "";
                var until = token.ExpiresAt is { } at ? $", valid until {at:u}" : "";
                call.Error.WriteLine(
                    $"Created {token.Name} with the role {token.Role}{keys}{until}. Save the token: it is shown only once.");
                output.WriteLine(token.Token);
            }).ConfigureAwait(false);
        });
    }

    private static async Task<string> PostAsync(NodeApi api, JsonObject wanted, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, Tokens) { Content = JsonContent.Create(wanted) };
        try
        {
            using var answer = await api.SendAsync(request, cancellationToken).ConfigureAwait(false);
            return await answer.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (CommandFailedException e) when (e.Message.StartsWith(UnknownField, StringComparison.Ordinal))
        {
            var feature = wanted.ContainsKey("prefixes") ? "have prefixes" : "expire";
            throw new CommandFailedException(
                $"this node runs an earlier release, whose tokens can't {feature}, and created none; upgrade all nodes first.");
        }
    }

    private static void AddRevoke(ClientCommand tokens)
    {
        var name = new Argument<string>("NAME") { Description = "The name of the token, not its secret." };
        var command = tokens.AddSubcommand("revoke", "Revoke a token.");
        command.Add(name);
        Does(command, async (call, cancellationToken) =>
        {
            var token = call.Parsed.GetRequiredValue(name);
            if (TokenSecret.IsWellFormed(token))
                throw new CommandFailedException("this is a secret. Use the name that raft token list shows.", ExitCode.BadUsage);
            using var request = new HttpRequestMessage(HttpMethod.Delete, $"{Tokens}/{Uri.EscapeDataString(token)}");
            using var answer = await call.Api.SendAsync(request, cancellationToken).ConfigureAwait(false);
            if (!call.IsJson) Terminal.WriteLine(call.Out, $"{token} is revoked.", Tone.Good);
        });
    }

    private static async Task LinkAsync(ClientCall call, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/api/login-links") { Content = JsonContent.Create(new { }) };
        try
        {
            using var answer = await call.Api.SendAsync(request, cancellationToken).ConfigureAwait(false);
            var text = await answer.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false);
            await call.PrintAsync(call.Api.Parse<LoginLinkAnswer>(text), text, (output, link) =>
            {
                call.Error.WriteLine($"The link works once, within {Logins.LinkLife.TotalMinutes} minutes.");
                output.WriteLine(Terminal.Printable(link.Url));
            }).ConfigureAwait(false);
        }
        catch (CommandFailedException e) when (e.IsUnknownPath)
        {
            throw new CommandFailedException(
                "this node has no login links: it runs without HTTPS or without tokens, or has an earlier version.");
        }
    }

    private static void Does(ClientCommand command, Func<ClientCall, CancellationToken, Task> action) =>
        command.Does(async (call, cancellationToken) =>
        {
            try
            {
                await action(call, cancellationToken).ConfigureAwait(false);
            }
            catch (CommandFailedException e) when (e.IsUnknownPath)
            {
                throw new CommandFailedException(
                    "this node requires no tokens, and has no audit trail. Start it with RAFT_REQUIRE_TOKENS=1.");
            }
        });
}
