using Raft.Actors.Protocol;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>
/// The feature of a request whose watch may not begin earlier. A token may resume a watch, because it could have seen those
/// changes as they happened, but it must not see the values that were deleted before it existed.
/// </summary>
internal sealed record OldestWatch(LogIndex After);
