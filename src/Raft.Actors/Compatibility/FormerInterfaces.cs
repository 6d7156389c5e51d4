using System.ComponentModel;
using Raft.Actors.Inspection;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Compatibility;

// Base interfaces, because an overload in the interface itself would make calls and doc comments of later programs ambiguous.

/// <summary>The former method of <see cref="IStateMachine"/>. A state machine implements either.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IFormerStateMachine
{
    /// <summary>Applies a committed command.</summary>
    /// <param name="index">The command's log index.</param>
    /// <param name="command">The command's bytes.</param>
    [Obsolete("Use Apply(CommandContext, …); the index is context.Index.", DiagnosticId = Former.Warning)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    ReadOnlyMemory<byte> Apply(LogIndex index, ReadOnlyMemory<byte> command) =>
        Former.Implementing((IStateMachine)this, nameof(Apply)).Apply(new CommandContext(index), command);
}

/// <summary>The former method of <see cref="IDiskProbe"/>. A probe implements either.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IFormerDiskProbe
{
    /// <summary>Measures the disk.</summary>
    [Obsolete("Use MeasureAsync(CancellationToken).", DiagnosticId = Former.Warning)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    Task<DiskDiagnostics> MeasureAsync() =>
        Former.Implementing((IDiskProbe)this, nameof(MeasureAsync)).MeasureAsync(CancellationToken.None);
}
