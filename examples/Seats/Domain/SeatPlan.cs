using System.Buffers;
using Raft.Actors.StateMachines;

namespace Seats.Domain;

/// <summary>
/// The replicated state: shows and bookings. It is deterministic: the same commands in the same order produce the same plan on
/// every node. It uses no clock, no random numbers, and no order of a hash table.
/// </summary>
internal sealed class SeatPlan()
    : RaftStateMachine<SeatCommand, SeatResult, GetShow, ShowState?>(new JsonRaftCodec(SeatJson.Default))
{
    public const int MaxSeats = 10_000;

    private readonly SortedDictionary<string, Show> _shows = new(StringComparer.Ordinal);

    public IReadOnlyCollection<Show> Shows => _shows.Values;

    protected override SeatResult Unreadable => new SeatsRefused(SeatRefusal.Invalid, "This is not a command.");

    protected override SeatResult Apply(CommandContext context, SeatCommand command) => command switch
    {
        OpenShow open => Open(open),
        BookSeats book => Find(book.Show)?.Book(context.Index.Value, book.Customer, book.Seats) ?? NoShow(book.Show),
        CancelBooking cancel => Find(cancel.Show)?.Cancel(cancel.Booking) ?? NoShow(cancel.Show),
        _ => Unreadable,
    };

    protected override ShowState? Query(GetShow query) => Find(query.Show)?.State;

    public override void TakeSnapshot(IBufferWriter<byte> snapshot) =>
        Codec.Write(snapshot, new SeatPlanState([.. Shows.Select(s => s.State)]));

    public override void Restore(ReadOnlySequence<byte> snapshot)
    {
        _shows.Clear();
        foreach (var show in Codec.Read<SeatPlanState>(snapshot).Shows) _shows.Add(show.Show, new Show(show));
    }

    private SeatResult Open(OpenShow open)
    {
        if (open.Seats is < 1 or > MaxSeats) return new SeatsRefused(SeatRefusal.Invalid, $"A show has 1 to {MaxSeats} seats.");
        if (Find(open.Show) is { } there && there.Seats != open.Seats)
            return new SeatsRefused(SeatRefusal.Taken, $"{open.Show} is already open, with {there.Seats} seats.");
        _shows.TryAdd(open.Show, new Show(open.Show, open.Seats));
        return new ShowOpened(open.Show, open.Seats);
    }

    private Show? Find(string show) => _shows.GetValueOrDefault(show);

    private static SeatsRefused NoShow(string show) => new(SeatRefusal.NotFound, $"There is no show {show}.");
}

/// <summary>A whole plan, as in a snapshot.</summary>
internal sealed record SeatPlanState(IReadOnlyList<ShowState> Shows);
