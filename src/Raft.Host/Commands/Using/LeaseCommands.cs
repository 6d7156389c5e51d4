using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Formatting;
using Raft.Client;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Using;

/// <summary><c>raft lease</c>: grants, renews, revokes and shows leases.</summary>
internal static class LeaseCommands
{
    private const int RenewalsPerTimeToLive = 3;

    private static readonly TimeSpan LongestPause = TimeSpan.FromHours(1);

    /// <summary>Creates the command with its subcommands.</summary>
    public static Command Create() => new("lease", "Manage leases. A key that is put with a lease ends with it.")
    {
        CreateGrant(), CreateKeepAlive(), CreateRevoke(), CreateList(), CreateShow(),
    };

    /// <summary>Returns the path of a lease in the API.</summary>
    private static string PathOf(long lease) => $"/api/leases/{Readable.Number(lease)}";

    /// <summary>Grants a lease.</summary>
    /// <returns>The response, and its text.</returns>
    /// <exception cref="CommandFailedException">The request failed.</exception>
    private static Task<(GrantAnswer Answer, string Text)> GrantAsync(
        NodeApi api, TimeSpan timeToLive, string? idempotencyKey, CancellationToken cancellationToken) =>
        api.WriteAsync<GrantAnswer>(
            HttpMethod.Post,
            "/api/leases",
            JsonContent.Create(new { ttlMs = (long)Math.Ceiling(timeToLive.TotalMilliseconds) }),
            idempotencyKey,
            cancellationToken);

    private static ClientCommand CreateGrant()
    {
        var timeToLive = new Argument<TimeSpan?>("TTL")
        {
            Description = $"The time to live, {DurationArgument.Rule}.",
            Arity = ArgumentArity.ExactlyOne,
            CustomParser = DurationArgument.ParseTimeToLive,
        };
        var idempotencyKey = KeyValueWrite.IdempotencyKey();
        var command = new ClientCommand("grant", "Grant a lease, and print its id.", "id and time to live")
        {
            timeToLive, idempotencyKey,
        };
        return command.Does(async (call, cancellationToken) =>
        {
            var (time, key) = (call.Parsed.GetValue(timeToLive)!.Value, call.Parsed.GetValue(idempotencyKey));
            var (grant, text) = await GrantAsync(call.Api, time, key, cancellationToken).ConfigureAwait(false);
            await call.Out.WriteLineAsync(
                call.IsJson ? text : Readable.Number(grant.Id), CancellationToken.None).ConfigureAwait(false);
        });
    }

    private static Command CreateKeepAlive()
    {
        var (id, nodes) = (Id(), NodeOption.Several());
        var once = new Option<bool>("--once") { Description = "Renew it once, and exit." };
        var json = new Option<bool>("--json") { Description = "Print each renewal as a line of JSON." };
        var command = new Command("keep-alive", "Renew a lease until it ends, or the command is interrupted.")
        {
            id, once, json, nodes,
        };
        return command.SetReportingAction((parsed, stop) => StoreConnection.UseAsync(
            parsed.GetRequiredValue(nodes),
            store => KeepAliveAsync(
                parsed.InvocationConfiguration, store, parsed.GetRequiredValue(id),
                (parsed.GetValue(once), parsed.GetValue(json)), stop)));
    }

    /// <summary>Unlike a holder, this never gives up: a lease can outlast an outage beyond its time to live.</summary>
    private static async Task<int> KeepAliveAsync(
        InvocationConfiguration console, RaftKeyValueClient store, long id, (bool Once, bool Json) options,
        CancellationToken cancellationToken)
    {
        for (var hasBegun = false; ; hasBegun = true)
        {
            try
            {
                var timeToLive = await store.Leases.KeepAliveAsync(id, cancellationToken).ConfigureAwait(false)
                    ?? throw new CommandFailedException($"Lease {id} has ended or never existed.");
                await console.Output.WriteLineAsync(options.Json
                    ? RaftJson.Text(new GrantAnswer(id, (long)timeToLive.TotalMilliseconds))
                    : $"Lease {id} is renewed for {Readable.Duration(timeToLive)}.",
                    CancellationToken.None).ConfigureAwait(false);
                await console.Output.FlushAsync(cancellationToken).ConfigureAwait(false);
                if (options.Once) return ExitCode.Done;
                var pause = timeToLive / RenewalsPerTimeToLive;
                await Task.Delay(pause < LongestPause ? pause : LongestPause, cancellationToken).ConfigureAwait(false);
            }
            catch (RaftRequestException e) when (hasBegun && e.IsTransient)
            {
                var warning = $"raft: lease {id} is not renewed; trying again. {Readable.Printable(e.Reason)}";
                Terminal.WriteLine(console.Error, warning, Tone.Warning);
            }
        }
    }

    private static ClientCommand CreateRevoke()
    {
        var (id, idempotencyKey) = (Id(), KeyValueWrite.IdempotencyKey());
        var command = new ClientCommand("revoke", "End a lease, delete its keys, and so release its locks.", "its id")
        {
            id, idempotencyKey,
        };
        return command.Does(async (call, cancellationToken) =>
        {
            var (path, key) = (PathOf(call.Parsed.GetRequiredValue(id)), call.Parsed.GetValue(idempotencyKey));
            var (lease, text) = await call.Api
                .WriteAsync<RevokedLeaseAnswer>(HttpMethod.Delete, path, content: null, key, cancellationToken)
                .ConfigureAwait(false);
            await call.Out.WriteLineAsync(
                call.IsJson ? text : $"Lease {lease.Id} is revoked.", CancellationToken.None).ConfigureAwait(false);
        });
    }

    private static ClientCommand CreateList()
    {
        var limit = NumberOption.Limit("leases");
        var after = NumberOption.Position("--after", "Continue a listing after this lease.");
        var command = new ClientCommand("list", "List leases, a page at a time.", "the response of /api/leases") { limit, after };
        return command.Does(async (call, cancellationToken) =>
        {
            var path = $"/api/leases?{call.QueryOf(limit, after)}";
            var page = await call.ShowAsync<LeasePageAnswer>(path, LockText.Write, cancellationToken).ConfigureAwait(false);
            if (page.Next is { } next && !call.IsJson)
                await call.Error.WriteLineAsync(
                    $"There are more leases. Continue with --after {next}", CancellationToken.None).ConfigureAwait(false);
        });
    }

    private static ClientCommand CreateShow()
    {
        var (id, limit) = (Id(), NumberOption.Limit("keys"));
        var after = new Option<string?>("--after") { Description = "Show only the keys after this one.", HelpName = "KEY" };
        var command = new ClientCommand("show", "Show the remaining time of a lease, and its keys.", "the lease and its keys")
        {
            id, limit, after,
        };
        return command.Does(async (call, cancellationToken) =>
        {
            var path = $"{PathOf(call.Parsed.GetRequiredValue(id))}?{call.QueryOf(limit, after)}";
            var page = await call.ShowAsync<LeaseKeysAnswer>(path, LockText.Write, cancellationToken).ConfigureAwait(false);
            if (page.Next is not null && !call.IsJson)
                await call.Error.WriteLineAsync(
                    "There are more. Continue with --after and the last key.", CancellationToken.None).ConfigureAwait(false);
        });
    }

    private static Argument<long> Id() => new("ID") { Description = "The id of the lease.", CustomParser = ParseId };

    private static long ParseId(ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        if (long.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out var id) && id > 0) return id;
        result.AddError($"ID is '{text}'; it must be a positive decimal number, as raft lease list shows it.");
        return 0;
    }
}
