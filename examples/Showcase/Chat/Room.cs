using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Showcase.Chat;

public interface IRoom : IActor
{
    Task Say(string name, string text);

    [ReadOnly]
    Task<IReadOnlyList<Said>> GetRecent();
}

public sealed record Said(string Name, string Text, DateTimeOffset At);

public sealed class RoomState
{
    public Queue<Said> Recent { get; set; } = [];
}

/// <summary>A chat room. It needs no list of its listeners: they subscribe to its events.</summary>
public sealed class Room : ReplicatedActor<RoomState>, IRoom
{
    public const int MaxRecent = 20;

    public async Task Say(string name, string text)
    {
        if (!IsLine(name, 40) || !IsLine(text, 500))
            throw new ActorRefusedException("A name has 1 to 40 printable characters, and a text 1 to 500.");
        var said = new Said(name, text, Context.UtcNow);
        State.Recent.Enqueue(said);
        if (State.Recent.Count > MaxRecent) State.Recent.Dequeue();
        Context.Publish(said);
    }

    public async Task<IReadOnlyList<Said>> GetRecent() => [.. State.Recent];

    /// <summary>Control characters would be commands for the terminals of the others.</summary>
    private static bool IsLine(string? text, int max) =>
        text is { Length: > 0 } && text.Length <= max && !text.Any(char.IsControl);
}
