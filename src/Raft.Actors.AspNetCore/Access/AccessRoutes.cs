using System.Text.RegularExpressions;
using Google.Protobuf;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Access;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>
/// Serves tokens and the audit trail. A server that requires no tokens has none of these routes; otherwise anybody could create
/// a token there, and use it at the others.
/// </summary>
internal sealed partial class AccessRoutes(AccessClient access, TokenCache tokens, TimeProvider time)
{
    public void Map(IEndpointRouteBuilder routes, bool allowChanges)
    {
        routes.MapGet("/whoami", WhoAmI).Produces<CallerAnswer>().Documented(AccessDocument.WhoAmI);
        routes.MapGet("/tokens", ListAsync).Produces<TokensAnswer>().Documented(AccessDocument.List);
        routes.MapGet("/audit", AuditAsync).Produces<AuditAnswer>().Documented(AccessDocument.Audit);
        if (!allowChanges) return;
        routes.MapPost("/tokens", CreateAsync).Produces<NewTokenAnswer>().Documented(AccessDocument.Create);
        routes.MapDelete("/tokens/{name}", RevokeAsync).Produces(StatusCodes.Status204NoContent)
            .Documented(AccessDocument.Revoke);
    }

    private static IResult WhoAmI(HttpContext context)
    {
        var caller = context.Features.Get<Caller>()!;
        return RaftJson.Answer(
            new CallerAnswer(caller.Name, Roles.NameOf(caller.Role), caller.ExpiresAt, caller.Scope?.Prefixes));
    }

    private Token TokenOf(WantedToken wanted, string secret, Caller creator)
    {
        if (!Roles.ByName.TryGetValue(wanted.Role, out var role))
            throw RequestProblemException.BadRequest("Invalid role", "The role must be read, write or admin.");
        var name = wanted.Name;
        if (!Name().IsMatch(name) || name.Equals(Caller.Root.Name, StringComparison.OrdinalIgnoreCase))
            throw RequestProblemException.BadRequest("Invalid name", $"A name consists of {AccessDocument.NameRule}");
        var (now, hash) = (time.GetUtcNow(), ByteString.CopyFrom(TokenSecret.HashOf(secret)));
        var token = new Token { Name = name, Role = (int)role, CreatedAt = now.ToUnixTimeMilliseconds() };
        if (wanted.ExpiresIn is not null)
            token.ExpiresAt = TokenLifetime.Parse(wanted.ExpiresIn) is { } life
                ? (now + life).ToUnixTimeMilliseconds()
                : throw RequestProblemException.BadRequest("Invalid lifetime", $"expiresIn must be {TokenLifetime.Rule}");
        if (creator.ExpiresAt is { } end && (wanted.ExpiresIn is null || token.ExpiresAt > end.ToUnixTimeMilliseconds()))
            throw RequestProblemException.BadRequest(
                "Invalid lifetime",
                $"Your token expires at {end:u}, and can't create one that outlives it. Give the new one a shorter lifetime.");
        if (wanted.Prefixes is { } prefixes)
            token.Prefixes.Add(TokenPrefixes.Problem(prefixes, role) is { } problem
                ? throw RequestProblemException.BadRequest("Invalid prefixes", problem)
                : prefixes);

        // A release must not find the hash of a token whose limits it would ignore.
        if (wanted.Prefixes is not null) token.LimitedHash = hash;
        else if (wanted.ExpiresIn is not null) token.ExpiringHash = hash;
        else token.Hash = hash;
        return token;
    }

    private TokenAnswer AnswerOf(Token token)
    {
        var owner = Caller.Of(token);
        var createdAt = DateTimeOffset.FromUnixTimeMilliseconds(token.CreatedAt);
        return new TokenAnswer(
            owner.Name, Roles.NameOf(owner.Role), createdAt, owner.ExpiresAt, Expired: owner.ExpiresAt <= time.GetUtcNow(),
            owner.Scope?.Prefixes);
    }

    private async Task<IResult> ListAsync(CancellationToken cancellationToken)
    {
        var list = await ReadAsync(new AccessQuery { Tokens = true }, TokenList.Parser, cancellationToken).ConfigureAwait(false);
        return RaftJson.Answer(new TokensAnswer([.. list.Tokens.Select(AnswerOf)]));
    }

    private async Task<IResult> CreateAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var wanted = RaftJson.Read<WantedToken>(
            await RequestBody.ReadJsonAsync(request, cancellationToken).ConfigureAwait(false),
            "Send the name and the role of the token, and optionally expiresIn and prefixes: "
            + "{\"name\":\"shop\",\"role\":\"write\",\"expiresIn\":\"30d\",\"prefixes\":[\"shop/\"]}.");
        var secret = TokenSecret.New();
        var token = TokenOf(wanted, secret, request.HttpContext.Features.Get<Caller>()!);
        var now = await access.QueryAsync(new AccessQuery { Tokens = true }, ReadConsistency.Linearizable, cancellationToken)
            .ConfigureAwait(false);
        token.CreatedAfter = now.AppliedIndex.Value;
        var outcome = await access.WriteAsync(new AccessCommand { CreateToken = token }, cancellationToken).ConfigureAwait(false);
        request.HttpContext.Response.Headers.CacheControl = "no-store";
        var owner = Caller.Of(token);
        return outcome == WriteOutcome.Done
            ? RaftJson.Answer(new NewTokenAnswer(token.Name, wanted.Role, secret, owner.ExpiresAt, owner.Scope?.Prefixes))
            : throw new RequestProblemException(
                StatusCodes.Status409Conflict,
                "Refused",
                outcome == WriteOutcome.ConditionFailed
                    ? $"A token named {token.Name} already exists. Revoke it, or choose another name."
                    : $"There are already {AccessState.MaxTokens} tokens, expired ones included, or the leader has a "
                        + "version without such tokens.");
    }

    private async Task<IResult> RevokeAsync(string name, CancellationToken cancellationToken)
    {
        var outcome = await access.WriteAsync(new AccessCommand { RevokeToken = name }, cancellationToken).ConfigureAwait(false);
        await tokens.OnChangedAsync().ConfigureAwait(false);
        return outcome == WriteOutcome.Done
            ? TypedResults.NoContent()
            : throw RequestProblemException.NotFound(
                "No such token",
                name == Caller.Root.Name
                    ? "The root token is not stored. Replace it with raft cert root-token, or in the options of MapRaft."
                    : $"There is no token {name}. Nothing was changed.");
    }

    private async Task<IResult> AuditAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var range = new AuditRange
        {
            Before = QueryParameters.Number(request, "before", long.MaxValue, min: 1, long.MaxValue),
            Limit = (int)QueryParameters.Number(request, "limit", ApiLimits.DefaultPage, min: 1, AccessState.MaxPage),
            Contains = QueryParameters.Text(request, "contains"),
            Outcome = QueryParameters.Text(request, "outcome"),
        };
        if (range.Outcome.Length > 0 && !AuditRecords.Outcomes.Contains(range.Outcome))
            throw QueryParameters.Bad("outcome", $"outcome is '{range.Outcome}'; it must be done, refused, failed or unknown.");
        var page = await ReadAsync(new AccessQuery { Audit = range }, AuditPage.Parser, cancellationToken).ConfigureAwait(false);

        // A leader of the last release neither joins nor filters its records.
        return RaftJson.Answer(new AuditAnswer(
            [.. AuditRecords.Select(page.Records, range).Select(AuditRecordAnswer.Of)],
            page.Records.Count == range.Limit ? page.Records[^1].Index : null));
    }

    private async Task<T> ReadAsync<T>(AccessQuery query, MessageParser<T> parser, CancellationToken cancellationToken)
        where T : IMessage<T>
    {
        var read = await access.QueryAsync(query, ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false);
        return parser.ParseFrom(read.Answer.Span);
    }

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9._-]{0,63}\z")]
    private static partial Regex Name();

    private sealed record WantedToken(string Name, string Role, string? ExpiresIn = null, string[]? Prefixes = null);
}
