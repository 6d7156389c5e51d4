using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Configuration;

/// <summary>The keys with which all nodes of an ActorSystem sign their logs. Its transport has them, if any.</summary>
internal sealed class LogKeys : IExtension
{
    private (INodeKeys? Keys, string HowToSign)? _given;

    /// <summary>The keys of an ActorSystem.</summary>
    public static LogKeys Of(ActorSystem system) => system.GetOrAdd(_ => new LogKeys());

    /// <summary>The keys; null if the logs are not signed.</summary>
    public INodeKeys? Keys => _given?.Keys;

    /// <summary>Sets the keys, before any node starts.</summary>
    /// <param name="keys">The keys; null if the logs are not signed.</param>
    /// <param name="howToSign">See <see cref="NodeAttachments.HowToSign"/>.</param>
    public void Use(INodeKeys? keys, string howToSign) => _given = (keys, howToSign);

    /// <summary>Returns the settings of a node with the keys, unless they have their own.</summary>
    public RaftSettings AddTo(RaftSettings settings) =>
        _given is var (keys, howToSign) ? settings.SignedWith(settings.Keys ?? keys, howToSign) : settings;
}
