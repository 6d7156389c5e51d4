using Raft.Actors.Clients;
using Raft.Actors.Compatibility;

namespace Raft.Actors.Protocol;

public sealed partial record CommandApplied
{
    /// <summary>Converts what <c>ProposeAsync</c> returns to what it once returned. The request's id is 0.</summary>
    /// <param name="applied">The result of a command.</param>
    [Obsolete("Use Applied<ReadOnlyMemory<byte>>.", DiagnosticId = Former.Warning)]
    public static implicit operator CommandApplied(Applied<ReadOnlyMemory<byte>> applied) =>
        new(RequestId: 0, applied.Index, applied.Term, applied.Result);
}
