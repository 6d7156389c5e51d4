using System.CommandLine;
using System.Text.Json.Nodes;
using Raft.Actors.AspNetCore.Access;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;
using Raft.Actors.StateMachines.KeyValue.Access;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Securing;

/// <summary><c>raft token</c> and <c>raft audit</c>: who may use the API, and who did what.</summary>
internal static class AccessCommands
{
    private const string Tokens = "/api/tokens";
    private const string Any = "any";
    private const string NoTokens = "this node issues no tokens, and has no audit trail. Start it with RAFT_REQUIRE_TOKENS=1;"
        + " a service must set Raft:Api:IssueTokens, or IssueTokens and AllowChanges in MapRaft.";

    public static Command CreateToken()
    {
        var command = new ClientCommand(
            "token", "Create, list and revoke the tokens of the API, or print a login link.", "the response of the API");
        AddCreate(command);
        command.AddSubcommand("list", "List the tokens, without their secrets.").Does(
            (call, cancellationToken) => call.ShowAsync<TokensAnswer>(Tokens, AccessText.Write, cancellationToken), NoTokens);
        AddRevoke(command);
        command.AddSubcommand("link", "Print a login link for the dashboard of this node, gateway or service.")
            .Does(LinkAsync, "this node has no login links: it needs no token, or has no dashboard.");
        return command;
    }

    public static Command CreateAudit()
    {
        var limit = NumberOption.Create("--limit", "Number of records.", standard: 50, min: 1, AccessState.MaxPage);
        var before = NumberOption.Position("--before", "Show only records with a lower index.");
        var contains = TextOption.Create("--contains", "Show only records with this in the name, address or request.", "TEXT");
        var outcome = ChoiceOption.Create("--outcome", "Show only records that ended so.", [Any, .. AuditRecords.Outcomes]);
        var command = new ClientCommand("audit", "Show who did what, when, from where, and how it ended.", "the records")
        {
            limit, before, contains, outcome,
        };
        return command.Does((call, cancellationToken) => call.ShowAsync<AuditAnswer>(
            $"/api/audit?limit={call.Parsed.GetValue(limit)}&before={call.Parsed.GetValue(before) ?? long.MaxValue}"
                + (call.Parsed.GetValue(contains) is { Length: > 0 } text ? $"&contains={Uri.EscapeDataString(text)}" : "")
                + (call.Parsed.GetValue(outcome) is var wanted and not Any ? $"&outcome={wanted}" : ""),
            AccessText.Write,
            cancellationToken), NoTokens);
    }

    private static void AddCreate(ClientCommand tokens)
    {
        var name = TextOption.Argument("NAME", "Who uses the token.");
        var role = ChoiceOption.Create("--role", "What the token allows.", [.. Roles.ByName.Keys]);
        var expires = new Option<string?>("--expires") { Description = $"How long the token is valid: {TokenLifetime.Rule}" };
        expires.Refusing(text => TokenLifetime.Parse(text) is null ? $"--expires must be {TokenLifetime.Rule}" : null);
        var prefixes = new Option<string[]>("--prefix")
        {
            Description = "Limit the token to the keys that start with this, such as shop/. Repeat it for several.",
        };
        var command = tokens.AddSubcommand("create", "Create a token, and print its secret.", name, role, expires, prefixes);
        command.Does(async (call, cancellationToken) =>
        {
            var owner = call.Parsed.GetValue(name) ?? $"{call.Parsed.GetValue(role)}-{Random.Shared.Next():x8}";
            var wanted = new JsonObject { ["name"] = owner, ["role"] = call.Parsed.GetValue(role) };
            if (call.Parsed.GetValue(expires) is { } life) wanted["expiresIn"] = life;
            if (call.Parsed.GetValue(prefixes) is { Length: > 0 } limits)
                wanted["prefixes"] = TokenPrefixes.Problem(limits, Roles.ByName[call.Parsed.GetValue(role)!]) is { } problem
                    ? throw new CommandFailedException(problem, ExitCode.BadUsage)
                    : new JsonArray([.. limits.Select(prefix => JsonValue.Create(prefix))]);
            await CreateAsync(call, wanted, cancellationToken).ConfigureAwait(false);
        }, NoTokens);
    }

    private static async Task CreateAsync(ClientCall call, JsonObject wanted, CancellationToken cancellationToken)
    {
        void Write(TextWriter output, NewTokenAnswer token)
        {
            var keys = token.Prefixes is { } given ? $" for the keys that start with {AccessText.Quoted(given)}" : "";
            var until = token.ExpiresAt is { } at ? $", valid until {at:u}" : "";
            call.Error.WriteLine(
                $"Created {token.Name} with the role {token.Role}{keys}{until}. Save the token: it is shown only once.");
            output.WriteLine(token.Token);
        }

        await call.PostAsync<NewTokenAnswer>(Tokens, wanted, Write, cancellationToken).ConfigureAwait(false);
    }

    private static void AddRevoke(ClientCommand tokens)
    {
        var name = new Argument<string>("NAME") { Description = "The name of the token, not its secret." };
        var command = tokens.AddSubcommand("revoke", "Revoke a token.", name);
        command.Does(async (call, cancellationToken) =>
        {
            var token = call.Parsed.GetRequiredValue(name);
            if (TokenSecret.IsWellFormed(token))
                throw new CommandFailedException("this is a secret. Use the name that raft token list shows.", ExitCode.BadUsage);
            await call.Api.SendAsync(HttpMethod.Delete, $"{Tokens}/{Uri.EscapeDataString(token)}", cancellationToken)
                .ConfigureAwait(false);
            if (!call.IsJson) Terminal.WriteLine(call.Out, $"{token} is revoked.", Tone.Good);
        }, NoTokens);
    }

    private static Task LinkAsync(ClientCall call, CancellationToken cancellationToken) =>
        call.PostAsync<LoginLinkAnswer>("/api/login-links", new { }, (output, link) =>
        {
            call.Error.WriteLine($"The link works once, within {Logins.LinkLife.TotalMinutes} minutes.");

            // A server behind a proxy that ends TLS does not know its own URL.
            var node = call.Api.Node;
            var usable = Uri.TryCreate(link.Url, UriKind.Absolute, out var url) && url.Scheme != node.Scheme
                ? $"{node.GetLeftPart(UriPartial.Path).TrimEnd('/')}/{url.Fragment}"
                : link.Url;
            output.WriteLine(Readable.Printable(usable));
        }, cancellationToken);
}
