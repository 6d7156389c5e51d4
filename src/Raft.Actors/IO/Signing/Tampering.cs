using Raft.Actors.Protocol;

namespace Raft.Actors.Signing;

/// <summary>Something that can't happen among honest nodes with the same settings.</summary>
/// <param name="Culprit">The node that has done it; null if the evidence does not tell.</param>
/// <param name="Text">What was found, as sentences.</param>
/// <param name="Evidence">The signatures that show it.</param>
internal sealed record Tampering(NodeId? Culprit, string Text, params IReadOnlyList<SignedHead> Evidence)
{
    /// <summary>Whether a wrong setting explains it. Such a finding must not hide a later one.</summary>
    public bool MayBeMistake { get; init; }
}
