using System.Text.Json.Serialization;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Typed;

namespace Raft.Releases.Shop;

// The fixtures of the releases contain the names and members of this folder's types: change none.
internal interface IOrder : IActor
{
    Task<Receipt> Place(string customer, Line[] lines, Payment payment, bool isGift = false);

    Task Ship();

    Task<int> Note(string text);

    Task Expire(string reason, int days);

    [ReadOnly]
    Task<string> Describe();
}

internal enum Status
{
    Open,
    Shipped,
}

[JsonDerivedType(typeof(Card), "card")]
[JsonDerivedType(typeof(Voucher), "voucher")]
internal abstract record Payment;

internal sealed record Card(string LastDigits) : Payment;

internal sealed record Voucher(Guid Code, decimal? Rest) : Payment;

internal sealed record Line(string Product, decimal Price);

internal sealed record Receipt(decimal Total, int Attempt);

internal sealed record Noted(string Text);

/// <summary>Has a member of each kind that JSON could write in another way than it was read.</summary>
internal sealed class OrderState
{
    private int _attempts;

    public string Customer { get; set; } = "";
    public bool WantsMail { get; set; } = true;
    public string? Coupon { get; set; } = "welcome";
    public double Weight { get; set; }
    public DateTime Placed { get; set; }
    public DateTimeOffset Due { get; set; }
    public (int Row, string Shelf) Place { get; set; }
    public Payment? Payment { get; set; }
    public IWarehouse? Warehouse { get; set; }
    public List<Line> Lines { get; set; } = [];
    public Stack<string> Steps { get; } = new();
    public HashSet<string> Tags { get; } = new(StringComparer.OrdinalIgnoreCase);
    public Dictionary<Status, TimeSpan> Waited { get; } = [];
    public StoredList<Noted> Notes { get; } = new();
    public StoredDictionary<string, Line> ByProduct { get; } = new();
    public StoredQueue<int> Parcels { get; } = new();

    [Indexed] public Status Status { get; set; }
    [Indexed] public decimal Total => Lines.Sum(line => line.Price);
    [Indexed] public (string Customer, DateTime Placed) OfCustomer => (Customer, Placed);
    [Indexed] public IEnumerable<string> Products => Lines.Select(line => line.Product);

    public int CountAttempt() => ++_attempts;

    public override string ToString() => string.Join(
        " | ", _attempts, Customer, WantsMail, Coupon ?? "null", Weight, $"{Placed:O}", $"{Due:O}", Place, Payment,
        Warehouse?.GetName(), All(Lines), All(Steps), All(Tags), Tags.Contains("GIFT"), All(Waited), All(Notes), All(ByProduct),
        All(Parcels), Status);

    private static string All<T>(IEnumerable<T> items) => string.Join(", ", items);
}

internal sealed class Order : ReplicatedActor<OrderState>, IOrder
{
    public async Task<Receipt> Place(string customer, Line[] lines, Payment payment, bool isGift)
    {
        if (lines is []) throw new ActorRefusedException($"Attempt {State.CountAttempt()} has no lines.");
        (State.Customer, State.Lines, State.Payment) = (customer, [.. lines], payment);
        (State.WantsMail, State.Coupon, State.Weight, State.Place) = (false, null, isGift ? double.NaN : 0.1, (3, "<top>"));
        State.Placed = new DateTime(2026, 3, 29, 2, 30, 0, isGift ? DateTimeKind.Utc : DateTimeKind.Unspecified);
        State.Due = new DateTimeOffset(2026, 4, 1, 12, 0, 0, TimeSpan.FromHours(5.5));
        State.Warehouse = Context.Get<IWarehouse>(Context.Name);
        State.Tags.Add(isGift ? "Gift" : "Plain");
        State.Waited[Status.Shipped] = TimeSpan.FromMinutes(90);
        foreach (var line in lines)
        {
            State.Steps.Push(line.Product);
            State.ByProduct[line.Product] = line;
            State.Parcels.Enqueue(line.Product.Length);
        }

        Context.Remind<IOrder>("expire", TimeSpan.FromDays(30), self => self.Expire("unpaid", 30));
        return new Receipt(State.Total, State.CountAttempt());
    }

    public async Task Ship()
    {
        State.Status = Status.Shipped;
        State.Parcels.Dequeue();
        foreach (var line in State.Lines) await State.Warehouse!.Pick(line);
    }

    public async Task<int> Note(string text)
    {
        State.Notes.Add(new Noted(text));
        Context.Publish(new Noted(text));
        return State.Notes.Count;
    }

    public async Task Expire(string reason, int days) => Context.Delete();

    public async Task<string> Describe() => $"{State}";
}
