using Raft.ReplicatedActors.Topics;

namespace Raft.Simulation.Publishing;

/// <summary>An event. Its text is unique, and says who has published it and which class it has.</summary>
internal record Bulletin(string Text)
{
    public static Bulletin Of(string text) => IsAlert(text) ? new Alert(text) : new Bulletin(text);

    public static string TextOf(string publisher, string what, bool isAlert) => $"{publisher} {what}{(isAlert ? "!" : "")}";

    public static bool IsAlert(string text) => text.EndsWith('!');

    public static bool IsBy(string text, string publisher) => text.StartsWith($"{publisher} ", StringComparison.Ordinal);
}

/// <summary>Some subscribers want only these.</summary>
internal sealed record Alert(string Text) : Bulletin(Text);

internal sealed class Channel : Topic<Bulletin>
{
    public static IReadOnlyList<string> Names { get; } = ["north", "south"];
}
