using System.Text.RegularExpressions;
using Google.Protobuf;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Host.Access;
using Raft.Host.Answers;
using Raft.Programs.Security;

namespace Raft.Host.Http;

/// <summary>
/// Serves tokens and the audit trail. A server that requires no tokens has none of these routes; otherwise anybody could create
/// a token there, and use it at the others.
/// </summary>
internal sealed partial class AccessRoutes(Func<KeyValueClient> store, TokenCache tokens)
{
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/whoami", WhoAmI).Produces<CallerAnswer>().Documented(AccessDocument.WhoAmI);
        routes.MapGet("/tokens", ListAsync).Produces<TokensAnswer>().Documented(AccessDocument.List);
        routes.MapPost("/tokens", CreateAsync).Produces<NewTokenAnswer>().Documented(AccessDocument.Create);
        routes.MapDelete("/tokens/{name}", RevokeAsync).Answers(StatusCodes.Status204NoContent, typeof(void))
            .Documented(AccessDocument.Revoke);
        routes.MapGet("/audit", AuditAsync).Produces<AuditAnswer>().Documented(AccessDocument.Audit);
    }

    private static IResult WhoAmI(HttpContext context)
    {
        var caller = context.Features.Get<Caller>()!;
        return RaftJson.Answer(new CallerAnswer(caller.Name, Roles.NameOf(caller.Role)));
    }

    private static Token TokenOf(WantedToken wanted, string secret)
    {
        if (!Roles.ByName.TryGetValue(wanted.Role, out var role))
            throw RequestProblemException.BadRequest("Invalid role", "The role must be read, write or admin.");
        var name = wanted.Name;
        if (!Name().IsMatch(name) || name.Equals(Caller.Root.Name, StringComparison.OrdinalIgnoreCase))
            throw RequestProblemException.BadRequest("Invalid name", $"A name consists of {AccessDocument.NameRule}");
        return new Token
        {
            Name = name,
            Role = (int)role,
            Hash = ByteString.CopyFrom(TokenSecret.HashOf(secret)),
            CreatedAt = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(),
        };
    }

    private async Task<IResult> ListAsync(CancellationToken cancellationToken)
    {
        var list = await ReadAsync(new KeyQuery { Tokens = true }, TokenList.Parser, cancellationToken).ConfigureAwait(false);
        return RaftJson.Answer(new TokensAnswer([.. list.Tokens.Select(token => new TokenAnswer(
            token.Name, Roles.NameOf((Role)token.Role), DateTimeOffset.FromUnixTimeMilliseconds(token.CreatedAt)))]));
    }

    private async Task<IResult> CreateAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var wanted = RaftJson.Read<WantedToken>(
            await RequestBody.ReadJsonAsync(request, cancellationToken).ConfigureAwait(false),
            "Send the name and the role of the token: {\"name\":\"shop\",\"role\":\"write\"}.");
        var secret = TokenSecret.New();
        var token = TokenOf(wanted, secret);
        var write = await store().WriteAsync(new Command { CreateToken = token }, null, cancellationToken).ConfigureAwait(false);
        request.HttpContext.Response.Headers.CacheControl = "no-store";
        return write.Outcome == WriteOutcome.Done
            ? RaftJson.Answer(new NewTokenAnswer(token.Name, wanted.Role, secret))
            : throw new RequestProblemException(
                StatusCodes.Status409Conflict,
                "Refused",
                write.Outcome == WriteOutcome.ConditionFailed
                    ? $"A token named {token.Name} already exists. Revoke it, or choose another name."
                    : $"There are already {AccessState.MaxTokens} tokens, or the leader has a version without tokens.");
    }

    private async Task<IResult> RevokeAsync(string name, CancellationToken cancellationToken)
    {
        var write = await store().WriteAsync(new Command { RevokeToken = name }, null, cancellationToken).ConfigureAwait(false);
        await tokens.OnChangedAsync().ConfigureAwait(false);
        return write.Outcome == WriteOutcome.Done
            ? TypedResults.NoContent()
            : throw new RequestProblemException(
                StatusCodes.Status404NotFound,
                "No such token",
                name == Caller.Root.Name
                    ? "The root token is a file. Replace it with raft cert root-token."
                    : $"There is no token {name}. Nothing was changed.");
    }

    private async Task<IResult> AuditAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var range = new AuditRange
        {
            Before = QueryParameters.Number(request, "before", long.MaxValue, min: 1, long.MaxValue),
            Limit = (int)QueryParameters.Number(request, "limit", ApiLimits.DefaultPage, min: 1, AccessState.MaxPage),
        };
        var page = await ReadAsync(new KeyQuery { Audit = range }, AuditPage.Parser, cancellationToken).ConfigureAwait(false);
        return RaftJson.Answer(new AuditAnswer([.. page.Records.Select(record => new AuditRecordAnswer(
            record.Index, DateTimeOffset.FromUnixTimeMilliseconds(record.At), record.Who, record.From, record.What))]));
    }

    private async Task<T> ReadAsync<T>(KeyQuery query, MessageParser<T> parser, CancellationToken cancellationToken)
        where T : IMessage<T>
    {
        var read = await store().QueryAsync(query, ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false);
        return parser.ParseFrom(read.Answer.Span);
    }

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9._-]{0,63}\z")]
    private static partial Regex Name();

    private sealed record WantedToken(string Name, string Role);
}
