namespace Raft.Actors.Configuration;

/// <summary>The handlers that a leader runs for its clients. A planned change of the leader lets them end. Thread-safe.</summary>
internal interface IRunningHandlers
{
    /// <summary>For how long they may take.</summary>
    TimeSpan Limit { get; }

    /// <summary>Lets no further one begin, except for those that others wait for. A second call returns the same task.</summary>
    /// <returns>Ends when those that are running have ended, their time is up, or the term is over.</returns>
    Task DrainAsync();

    /// <summary>The node goes on leading.</summary>
    void Resume();
}
