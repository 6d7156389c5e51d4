using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Inspection;

/// <summary>A node's effective settings as texts that can be compared: the same value is the same text on every node.</summary>
internal static class SettingTexts
{
    /// <summary>The node's name and its folder, which differ on every node.</summary>
    private static readonly string[] Own = ["raft.node-id", "raft.apply-marker-folder"];

    /// <summary>Returns the settings, by key of <c>reference.conf</c>, without the node's name and folder.</summary>
    public static IReadOnlyList<NamedText> Of(RaftSettings settings) =>
    [
        .. from setting in Setting.OfNode
           where !Own.Contains(setting.Key)
           select new NamedText(setting.Key, setting.TextIn(settings)),
        .. from setting in Setting.OfClient
           where setting.IsClientsOwn
           select new NamedText(setting.Key, setting.TextIn(settings.Client)),
    ];
}
