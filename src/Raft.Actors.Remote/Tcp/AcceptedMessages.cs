using System.Globalization;
using System.Text;
using Akka.Configuration;
using Raft.Actors.Remote.Security;

namespace Raft.Actors.Remote.Tcp;

/// <summary>The messages that a kind of process may send: <c>accepted-messages</c> in <c>remote.conf</c>.</summary>
/// <param name="config">The section of the transport.</param>
/// <param name="kind">The kind of process.</param>
internal sealed class AcceptedMessages(Config config, PeerKind kind)
{
    private readonly (ulong Serializer, byte[] Manifest)[] _accepted =
    [
        .. from set in config.GetConfig("accepted-messages").Root.GetObject().Items.Keys
           let messages = config.GetConfig($"accepted-messages.{set}")
           where messages.GetStringList("from").Contains(PeerName.TextOf(kind))
           from manifest in messages.HasPath("manifests") ? messages.GetStringList("manifests") : [""]
           select (ulong.Parse(messages.GetString("serializer"), CultureInfo.InvariantCulture), Encoding.UTF8.GetBytes(manifest)),
    ];

    /// <summary>Whether it may say that it has quarantined this process, which then restarts its ActorSystem.</summary>
    public bool MayQuarantine => kind != PeerKind.Client;

    /// <summary>Returns whether a message is among them.</summary>
    public bool Contains(ulong serializer, ReadOnlySpan<byte> manifest)
    {
        foreach (var accepted in _accepted)
        {
            if (accepted.Serializer == serializer && manifest.StartsWith(accepted.Manifest)) return true;
        }

        return false;
    }
}
