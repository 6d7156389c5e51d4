namespace Raft.ReplicatedActors.Tests.Names;

public sealed record Order(int Id, decimal Total);

public sealed record User(int Id, string Name);

public sealed record Shipped(int Id, int Parcels);

[StoredName("Billed")]
public sealed record Invoiced(int Id);

public sealed record Changed<T>(T Value);

public sealed record Put<T>(T Value) : ICommand;

public sealed record Announce(bool Emits) : ICommand;

public sealed record Spread(string To) : ICommand;

public sealed record GetLines : IQuery<List<string>>;

public static class Orders
{
    public sealed record Created(int Id, decimal Total);

    /// <summary>It had only an id when an earlier release stored it.</summary>
    public sealed record Closed(int Id, string? Reason);

    public sealed record Open(int Id) : ICommand;
}

public static class Users
{
    public sealed record Created(int Id, string Name);

    public sealed record Closed(int Id);

    public sealed record Open(int Id) : ICommand;
}

/// <summary>All its events, effects and commands share their names with others.</summary>
public sealed class Tenant : ReplicatedActor<List<string>>
{
    public static readonly Order Order = new(1, 50);
    public static readonly User User = new(7, "ann");

    public static readonly ICommand[] Commands =
    [
        new Put<Order>(Order), new Put<User>(User), new Put<Order[]>([]), new Put<List<Order>>([]), new Put<List<User>>([]),
        new Put<Orders.Open>(new(1)), new Put<Users.Open>(new(7)), new Orders.Open(1), new Users.Open(7),
    ];

    public void Handle(Announce announce, ActorContext context)
    {
        void Say<T>(T value)
            where T : notnull
        {
            if (announce.Emits) context.Emit(value);
            else context.Publish(value);
        }

        Say(new Changed<Order>(Order));
        Say(new Changed<User>(User));
        Say(new Changed<Order[]>([Order]));
        Say(new Changed<User[]>([User]));
        Say(new Changed<Changed<Order>>(new(Order)));
        Say(new Changed<Changed<User>>(new(User)));
        Say(new Orders.Created(1, 50));
        Say(new Users.Created(7, "ann"));
    }

    public void Handle(Spread spread, ActorContext context)
    {
        foreach (var command in Commands) context.Tell<Tenant>(spread.To, command);
    }

    public void Handle(Put<Order> put) => State.Add("order");

    public void Handle(Put<User> put) => State.Add("user");

    public void Handle(Put<Order[]> put) => State.Add("array");

    public void Handle(Put<List<Order>> put) => State.Add("orders");

    public void Handle(Put<List<User>> put) => State.Add("users");

    public void Handle(Put<Orders.Open> put) => State.Add("nested order");

    public void Handle(Put<Users.Open> put) => State.Add("nested user");

    public void Handle(Orders.Open open) => State.Add("open order");

    public void Handle(Users.Open open) => State.Add("open user");

    public List<string> Handle(GetLines query) => State;
}

public sealed class Shelf<T> : ReplicatedActor<List<string>>
{
    public void Handle(Put<T> put) => State.Add($"{put.Value}");

    public List<string> Handle(GetLines query) => State;
}
