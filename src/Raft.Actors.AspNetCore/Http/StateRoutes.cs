using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Clients;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Serves the routes below <c>/api/kinds/{kind}</c> that search, check, export and import states.</summary>
/// <param name="inspector">Returns the inspector of the actors.</param>
internal sealed class StateRoutes(Func<ActorInspector> inspector)
{
    private const int PageChars = 4 << 20;
    private const int SegmentChars = 64 << 10;
    private const string PartlyImported = "Some of these actors may have their states; the import can be repeated.";

    private StateInspector States => inspector().States;

    /// <param name="routes">The route group at the prefix of the API.</param>
    /// <param name="allowChanges">Whether states can be imported.</param>
    public void Map(IEndpointRouteBuilder routes, bool allowChanges)
    {
        routes.MapGet("/kinds/{kind}/search", SearchAsync).Produces<SearchAnswer>().Documented(StateDocument.Search);
        routes.MapGet("/kinds/{kind}/count", CountAsync).Produces<CountAnswer>().Documented(StateDocument.Count);
        routes.MapGet("/kinds/{kind}/check", CheckAsync).Produces<IndexCheckAnswer>().Documented(StateDocument.Check);
        routes.MapGet("/kinds/{kind}/export", ExportAsync).Produces<ExportAnswer>().Documented(StateDocument.Export);
        if (!allowChanges) return;
        routes.MapPost("/kinds/{kind}/import", ImportAsync)
            .WithMetadata(new LinesBody())
            .Produces<ImportAnswer>()
            .Documented(StateDocument.Import);
    }

    private static int LimitOf(HttpRequest request) =>
        (int)QueryParameters.Number(request, "limit", ApiLimits.DefaultPage, min: 1, ActorInspector.MaxPage);

    private static async Task<T> OfReadAsync<T>(Task<T> read)
    {
        try
        {
            return await ReplicatedActorRoutes.OfKindAsync(read).ConfigureAwait(false);
        }
        catch (Exception e) when (e is ArgumentException or FormatException)
        {
            throw RequestProblemException.BadRequest("Invalid search", e.Message);
        }
        catch (Exception e) when (e is ActorFailedException or ActorRefusedException)
        {
            // Not 503: it lasts until a deploy or a command mends the state, and another process would say the same.
            var title = e is ActorFailedException ? "Unreadable state" : "Refused";
            throw new RequestProblemException(StatusCodes.Status409Conflict, title, e.Message);
        }
    }

    /// <summary>To escape a line in one piece, the serializer would reserve many times its size.</summary>
    private static BodyAnswer AnswerOf(ExportAnswer page)
    {
        var body = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(body, new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
        {
            json.WriteStartObject();
            json.WriteStartArray("lines");
            foreach (var line in page.Lines)
            {
                var rest = line.AsSpan();
                for (; rest.Length > SegmentChars; rest = rest[SegmentChars..])
                    json.WriteStringValueSegment(rest[..SegmentChars], isFinalSegment: false);
                json.WriteStringValueSegment(rest, isFinalSegment: true);
            }

            json.WriteEndArray();
            json.WriteString("next", page.Next);
            json.WriteEndObject();
        }

        return new BodyAnswer(body.WrittenMemory, "application/json; charset=utf-8", StatusCodes.Status200OK);
    }

    private static async Task<ExportAnswer> PageOfAsync(IAsyncEnumerable<ExportedActor> actors, int limit)
    {
        var (lines, last, chars) = (new List<string>(), "", 0L);
        try
        {
            await foreach (var actor in actors.ConfigureAwait(false))
            {
                lines.Add(actor.Line);
                (last, chars) = (actor.Name, chars + actor.Line.Length);
                if (lines.Count == limit || chars >= PageChars) return new ExportAnswer(lines, last);
            }

            return new ExportAnswer(lines, Next: null);
        }
        catch (ActorFailedException) when (lines.Count > 0)
        {
            // The next page fails and names the actor. So the caller has all before it, and can go on after it.
            return new ExportAnswer(lines, last);
        }
    }

    private async Task<IResult> SearchAsync(string kind, HttpRequest request, CancellationToken cancellationToken)
    {
        var (search, after) = (SearchQuery.Of(request), QueryParameters.Text(request, "after"));
        var page = States.SearchAsync(kind, search, after, LimitOf(request), cancellationToken);
        return RaftJson.Answer(SearchAnswer.Of(await OfReadAsync(page).ConfigureAwait(false)));
    }

    private async Task<IResult> CountAsync(string kind, HttpRequest request, CancellationToken cancellationToken)
    {
        var count = States.CountAsync(kind, SearchQuery.Of(request), cancellationToken);
        return RaftJson.Answer(new CountAnswer(await OfReadAsync(count).ConfigureAwait(false)));
    }

    private async Task<IResult> CheckAsync(string kind, HttpRequest request, CancellationToken cancellationToken)
    {
        var limit = QueryParameters.Number(request, "limit", long.MaxValue, min: 1, long.MaxValue);
        var check = await OfReadAsync(States.CheckIndexesAsync(kind, limit, cancellationToken)).ConfigureAwait(false);
        return RaftJson.Answer(new IndexCheckAnswer(check.Actors, check.IsComplete, check.Problems));
    }

    private async Task<IResult> ExportAsync(string kind, HttpRequest request, CancellationToken cancellationToken)
    {
        var (prefix, after) = (QueryParameters.Text(request, "prefix"), QueryParameters.Text(request, "after"));
        var page = PageOfAsync(States.ExportAsync(kind, prefix, after, cancellationToken), LimitOf(request));
        return AnswerOf(await OfReadAsync(page).ConfigureAwait(false));
    }

    private async Task<IResult> ImportAsync(string kind, HttpRequest request, CancellationToken cancellationToken)
    {
        var options = new ImportOptions
        {
            Replaces = QueryParameters.Flag(request, "replace"),
            IsDryRun = QueryParameters.Flag(request, "dryRun"),
            FirstLine = QueryParameters.Number(request, "firstLine", 1, min: 1, long.MaxValue - ApiLimits.MaxImportLines),
        };
        var body = await LinesBody.ReadAsync(request, cancellationToken).ConfigureAwait(false);
        var import = States.ImportAsync(kind, LinesBody.Split(body, options.FirstLine), options, cancellationToken);
        try
        {
            var done = await ReplicatedActorRoutes.OfKindAsync(import).ConfigureAwait(false);
            return RaftJson.Answer(new ImportAnswer(done.Actors, done.Stored, done.Skipped));
        }
        catch (Exception e) when (e is FormatException or ArgumentException)
        {
            throw BadOption.Of("field", e.Message);
        }
        catch (Exception e)
            when (e is ActorFailedException or ActorRefusedException or RequestRefusedException or NoSpaceException)
        {
            throw new RequestProblemException(
                StatusCodes.Status409Conflict, "Not imported", $"{PartlyImported} One was refused: {e.Message}");
        }
        catch (RaftClientException e)
        {
            // The reason is about one actor, and may say that nothing was done.
            throw RequestProblemException.OutcomeUnknown($"{PartlyImported} One request failed: {e.Message}");
        }
    }
}
