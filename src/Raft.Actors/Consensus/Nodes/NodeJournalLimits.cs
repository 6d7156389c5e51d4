using Raft.Actors.Configuration;
using Raft.Actors.Storage;

namespace Raft.Actors.Nodes;

/// <summary>What the settings of a node mean for its journal, which knows no settings.</summary>
internal static class NodeJournalLimits
{
    public static JournalLimits Of(RaftSettings settings) => new(
        settings.MaxAppendEntries,
        settings.MaxAppendBytes,
        settings.MaxPendingBytes,
        StallTimeout: settings.ElectionTimeoutMax,
        CallTimeout: settings.JournalTimeout)
    {
        IsDebugged = () => settings.Attached.Debugging.IsOn,
    };
}
