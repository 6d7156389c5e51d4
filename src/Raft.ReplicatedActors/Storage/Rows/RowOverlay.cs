using Raft.Actors.Tables;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage.Rows;

/// <summary>Rows that hide those with the same keys in older overlays and in the group's state.</summary>
/// <param name="older">The overlay below it; null for none.</param>
internal sealed class RowOverlay(RowOverlay? older)
{
    public RowOverlay? Older { get; private set; } = older;

    /// <summary>A row without a value is removed.</summary>
    public OrderedMap<ElementRow> Rows { get; private set; } = new();

    /// <summary>Whether a snapshot has replaced the rows below it, so that it can't be read any more.</summary>
    public bool IsLost { get; set; }

    /// <summary>The group's state has these rows and all older ones now. On the turn.</summary>
    public void OnApplied() => (Older, Rows) = (null, new OrderedMap<ElementRow>());
}
