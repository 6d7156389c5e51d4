namespace Raft.Actors.Effects;

/// <summary>The effects of applied commands that are not known to be delivered, as a state machine may read them.</summary>
internal interface IOutbox
{
    /// <summary>All of them, ordered by their time and then by the log. They are read as they are needed.</summary>
    IEnumerable<Effect> All { get; }

    /// <summary>Returns one of them; null if it is delivered or withdrawn.</summary>
    Effect? Find(Guid id);
}
