using System.Text.Json.Serialization;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Typed;

namespace Showcase.Chat;

public interface IRoom : IActor
{
    Task Say(string name, string text);

    [ReadOnly]
    Task<IReadOnlyList<Said>> GetRecent();

    /// <summary>Returns a page of the history, from a line on. The first line has the number 0.</summary>
    [ReadOnly]
    Task<IReadOnlyList<Said>> GetHistory(int first);
}

public sealed record Said(string Name, string Text, DateTimeOffset At);

public sealed class RoomState
{
    /// <summary>Each line is a row, so a long history costs a command nothing. Existing rooms have the stored name.</summary>
    [JsonPropertyName("Recent")]
    public StoredList<Said> History { get; } = [];
}

/// <summary>A chat room. It needs no list of its listeners: they subscribe to its events.</summary>
public sealed class Room : ReplicatedActor<RoomState>, IRoom
{
    public const int MaxRecent = 20;
    public const int PageSize = 100;

    public async Task Say(string name, string text)
    {
        if (!IsLine(name, 40) || !IsLine(text, 500))
            throw new ActorRefusedException("A name has 1 to 40 printable characters, and a text 1 to 500.");
        var said = new Said(name, text, Context.UtcNow);
        State.History.Add(said);
        Context.Publish(said);
    }

    public async Task<IReadOnlyList<Said>> GetRecent() => [.. State.History.TakeLast(MaxRecent)];

    public async Task<IReadOnlyList<Said>> GetHistory(int first) => [.. State.History.Skip(first).Take(PageSize)];

    /// <summary>Control characters would be commands for the terminals of the others.</summary>
    private static bool IsLine(string? text, int max) =>
        text is { Length: > 0 } && text.Length <= max && !text.Any(char.IsControl);
}
