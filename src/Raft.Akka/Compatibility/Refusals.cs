using System.ComponentModel;
using Raft.Actors.Compatibility;

namespace Raft.Actors.Protocol;

/// <summary>Why leadership was not transferred.</summary>
[Obsolete("Use Raft.Actors.Groups.TransferRefusedException.", DiagnosticId = Former.Warning)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TransferRefused(TransferRefusal Refusal, string Reason);

/// <summary>Why no snapshot was taken.</summary>
[Obsolete("Use Raft.Actors.Groups.SnapshotRefusedException.", DiagnosticId = Former.Warning)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SnapshotRefused(string Reason);
