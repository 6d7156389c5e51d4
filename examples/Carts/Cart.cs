using Akka.Actor;
using Akka.Persistence;

namespace Carts;

/// <summary>Asks for the items of a cart, after adding one unless it is null.</summary>
internal sealed record CartRequest(string Cart, string? Item);

/// <summary>An ordinary persistent actor, which knows nothing of Raft.</summary>
internal sealed class Cart : ReceivePersistentActor
{
    private readonly List<string> _items = [];

    public Cart(string name)
    {
        PersistenceId = $"cart-{name}";
        Recover<string>(_items.Add);
        Command<CartRequest>(request => request.Item is null || _items.Contains(request.Item), _ => Answer());
        Command<CartRequest>(request => Persist(request.Item!, item =>
        {
            _items.Add(item);
            Answer();
        }));
    }

    public override string PersistenceId { get; }

    private void Answer() => Sender.Tell(_items.ToArray());
}
