namespace Raft.ReplicatedActors;

/// <summary>The message that publishes an event to a topic. Its type argument is the type of the topic's events.</summary>
internal interface IPublishCall
{
    /// <summary>The name of the message in the log.</summary>
    const string Name = "PublishAsync";

    object? Event { get; }
}
