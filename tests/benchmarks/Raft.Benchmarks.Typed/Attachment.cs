using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Raft.Benchmarks.Typed;

/// <summary>The interface of <see cref="Attachment"/>.</summary>
internal interface IAttachment : IActor
{
    /// <summary>Stores the bytes that follow from a number.</summary>
    Task Fill(int number);

    /// <summary>Says whether it has those bytes.</summary>
    Task<bool> Has(int number);
}

/// <summary>The state of an attachment.</summary>
internal sealed record AttachmentState(string Text = "");

/// <summary>An actor whose state a store can hardly compress.</summary>
internal sealed class Attachment : ReplicatedActor<AttachmentState>, IAttachment
{
    /// <summary>The size of a state.</summary>
    public const int Bytes = Lines * 192;

    private const int Lines = 84;

    /// <inheritdoc/>
    public async Task Fill(int number) => State = new AttachmentState(TextOf(number));

    /// <inheritdoc/>
    public async Task<bool> Has(int number) => State.Text == TextOf(number);

    private static string TextOf(int number) => string.Concat(Enumerable.Range(number * Lines, Lines).Select(Filler.Of));
}
