namespace Raft.Benchmarks.Topics;

/// <summary>Topics whose subscribers store a counter, in either system.</summary>
internal interface ITopicService
{
    Task SubscribeAsync(string subscriber, string topic);

    Task PublishAsync(string topic, int number);

    /// <summary>Returns how many events a subscriber has stored.</summary>
    Task<int> ReadAsync(string subscriber);
}
