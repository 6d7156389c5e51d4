using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Requests;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Typed;

namespace Raft.Docs.Tests.Samples;

/// <summary>docs/actors/search.md and collections.md.</summary>
internal static class SearchGuide
{
    public enum Status
    {
        Open,
        Shipped,
    }

    public interface IOrder : IActor
    {
        Task Review();
    }

    public interface IRoom : IActor
    {
        Task Say(string name, string text);

        [ReadOnly]
        Task<string[]> GetRecent();
    }

    public sealed record Line(string Product, decimal Price);

    public sealed class OrderState
    {
        public string Customer { get; set; } = "";
        public DateTime Placed { get; set; }
        public List<Line> Lines { get; set; } = [];

        [Indexed] public Status Status { get; set; }
        [Indexed] public decimal Total => Lines.Sum(line => line.Price);
        [Indexed] public (string Customer, DateTime Placed) OfCustomer => (Customer, Placed);
        [Indexed] public IEnumerable<string> Products => Lines.Select(line => line.Product);
    }

    public static async Task<object> SearchAsync(IActorClient actors, DateTime since, string? continuation)
    {
        var orders = actors.States<IOrder, OrderState>();
        await foreach (var (order, state) in orders.By(o => o.Total).Above(100).Descending().Take(20)) await order.Review();
        var open = await orders.By(o => o.Status).Is(Status.Open).CountAsync();
        var owed = await orders.By(o => o.Total).Above(0).SumAsync();
        var recent = await orders.By(o => o.OfCustomer).For("ann").AtLeast(since).ToListAsync();
        var page = await orders.ByEach(o => o.Products).Is("tea").PageAsync(50, continuation);
        return (open, owed, recent, page);
    }

    public sealed class OwnOrdersOnly : IActorFilter
    {
        public Task OnIncomingAsync(ActorMessage message, Func<Task> proceed) =>
            message.Body is StateSearch search && !IsOwn(search)
                ? throw new ActorRefusedException("Search your own orders.")
                : proceed();

        private static bool IsOwn(StateSearch search) =>
            search is { Index: "OfCustomer", Is: [{ } customer, ..] } && customer == RequestContext.User?.Identity?.Name;
    }

    public sealed class RoomState
    {
        public StoredList<string> Lines { get; } = new();
        public StoredDictionary<string, DateTimeOffset> LastSeen { get; } = new();
    }

    public sealed class Room : ReplicatedActor<RoomState>, IRoom
    {
        public async Task Say(string name, string text)
        {
            State.Lines.Add($"{name}: {text}");
            State.LastSeen[name] = Context.UtcNow;
        }

        public async Task<string[]> GetRecent() => [.. State.Lines.TakeLast(20)];
    }
}
