using Microsoft.AspNetCore.Http.HttpResults;
using Raft.Actors.AspNetCore;
using Seats.Domain;

namespace Seats.Http;

/// <summary>The HTTP API. Every node accepts every request, and every write accepts an Idempotency-Key.</summary>
internal static class SeatRoutes
{
    public static void MapSeats(this IEndpointRouteBuilder routes)
    {
        var writes = routes.MapGroup("").WithIdempotencyKey();
        writes.MapPut("/shows/{show}", OpenAsync).Produces<ShowOpened>().WithSummary("Puts a show's seats on sale.");
        routes.MapGet("/shows/{show}", GetAsync).Produces<ShowState>().WithSummary("Free seats and bookings, as of now.");
        writes.MapPost("/shows/{show}/bookings", BookAsync).Produces<SeatsBooked>(StatusCodes.Status201Created)
            .WithSummary("Books all of the seats, or none. With an Idempotency-Key it can be repeated, and is done once.");
        writes.MapDelete("/shows/{show}/bookings/{id:long}", CancelAsync).Produces<BookingCancelled>()
            .WithSummary("Frees the seats of a booking.");
    }

    private static async Task<IResult> OpenAsync(
        string show, ShowBody body, HttpRequest request, SeatsClient seats, CancellationToken cancellationToken) =>
        Answer(await seats.ExecuteAsync(new OpenShow(show, body.Seats), request.GetIdempotencyKey(), cancellationToken));

    private static async Task<IResult> GetAsync(string show, SeatsClient seats, CancellationToken cancellationToken) =>
        await seats.GetAsync(show, cancellationToken) is { } state
            ? TypedResults.Ok(state)
            : Problem(StatusCodes.Status404NotFound, $"There is no show {show}.");

    private static async Task<IResult> BookAsync(
        string show, BookingBody body, HttpRequest request, SeatsClient seats, CancellationToken cancellationToken)
    {
        var book = new BookSeats(show, body.Customer, body.Seats);
        return Answer(await seats.ExecuteAsync(book, request.GetIdempotencyKey(), cancellationToken));
    }

    private static async Task<IResult> CancelAsync(
        string show, long id, HttpRequest request, SeatsClient seats, CancellationToken cancellationToken) =>
        Answer(await seats.ExecuteAsync(new CancelBooking(show, id), request.GetIdempotencyKey(), cancellationToken));

    private static IResult Answer(SeatResult result) => result switch
    {
        SeatsBooked booked => TypedResults.Created((string?)null, booked.Booking),
        BookingCancelled cancelled => TypedResults.Ok(cancelled.Booking),
        ShowOpened opened => TypedResults.Ok(new ShowBody(opened.Seats)),
        SeatsRefused { Why: SeatRefusal.Taken } refused => Problem(StatusCodes.Status409Conflict, refused.Detail),
        SeatsRefused { Why: SeatRefusal.NotFound } refused => Problem(StatusCodes.Status404NotFound, refused.Detail),
        SeatsRefused refused => Problem(StatusCodes.Status400BadRequest, refused.Detail),
        _ => throw new InvalidOperationException($"{result} is not an answer."),
    };

    private static ProblemHttpResult Problem(int status, string detail) => TypedResults.Problem(detail, statusCode: status);

    private sealed record ShowBody(int Seats);

    private sealed record BookingBody(string Customer, int[] Seats);
}
