using Akka.Actor;

namespace Raft.Actors.Sql;

/// <summary>
/// What the journal of an ActorSystem says about its disk. The journal sets it; the node, its readiness and the doctor read it.
/// </summary>
internal sealed class JournalHealth : IExtension
{
    private volatile string? _whyReadOnly;
    private volatile bool _isOnReserve;

    /// <summary>Why the disk takes no commands, as a clause; null while it works.</summary>
    public string? WhyReadOnly
    {
        get => _whyReadOnly;
        set => _whyReadOnly = value;
    }

    /// <summary>Whether the disk is full, and the journal writes to its reserve.</summary>
    public bool IsOnReserve
    {
        get => _isOnReserve;
        set => _isOnReserve = value;
    }

    /// <summary>Returns the health of a system's journal.</summary>
    public static JournalHealth Of(ActorSystem system) => system.WithExtension<JournalHealth, Provider>();

    private sealed class Provider : ExtensionIdProvider<JournalHealth>
    {
        public override JournalHealth CreateExtension(ExtendedActorSystem system) => new();
    }
}
