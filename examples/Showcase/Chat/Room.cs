using Raft.ReplicatedActors;

namespace Showcase.Chat;

public sealed record Say(string Name, string Text) : ICommand;

public sealed record GetRecent : IQuery<IReadOnlyList<Said>>;

public sealed record Said(string Name, string Text, DateTimeOffset At);

public sealed class RoomState
{
    public Queue<Said> Recent { get; set; } = [];
}

/// <summary>A chat room. It needs no list of its listeners: they subscribe to its events.</summary>
public sealed class Room : ReplicatedActor<RoomState>
{
    public const int MaxRecent = 20;

    public void Handle(Say say, ActorContext context)
    {
        if (!IsLine(say.Name, 40) || !IsLine(say.Text, 500))
            throw new ActorRefusedException("A name has 1 to 40 printable characters, and a text 1 to 500.");
        var said = new Said(say.Name, say.Text, context.UtcNow);
        State.Recent.Enqueue(said);
        if (State.Recent.Count > MaxRecent) State.Recent.Dequeue();
        context.Publish(said);
    }

    public IReadOnlyList<Said> Handle(GetRecent query) => [.. State.Recent];

    /// <summary>Control characters would be commands for the terminals of the others.</summary>
    private static bool IsLine(string? text, int max) =>
        text is { Length: > 0 } && text.Length <= max && !text.Any(char.IsControl);
}
