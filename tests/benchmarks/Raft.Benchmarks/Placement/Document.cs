using Raft.ReplicatedActors;

namespace Raft.Benchmarks.Placement;

/// <summary>Replaces the text of a document.</summary>
/// <param name="Text">The text.</param>
internal sealed record Write(string Text) : ICommand;

/// <summary>The state of a document.</summary>
/// <param name="Text">The text.</param>
internal sealed record DocumentState(string Text = "");

/// <summary>An actor whose state gives the moves something to copy.</summary>
internal sealed class Document : ReplicatedActor<DocumentState>
{
    /// <summary>The length of each text.</summary>
    public const int Bytes = 4096;

    /// <summary>Keeps the text.</summary>
    public void Handle(Write write) => State = new DocumentState(write.Text);
}
