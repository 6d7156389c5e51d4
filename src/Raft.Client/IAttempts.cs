namespace Raft.Client;

/// <summary>The attempts of one request: what <see cref="Failover"/> sends, and when it tries the next node.</summary>
/// <typeparam name="T">The outcome of an attempt.</typeparam>
internal interface IAttempts<T>
    where T : class
{
    /// <summary>How long the next attempt may take.</summary>
    TimeSpan Limit { get; }

    /// <summary>Whether an attempt ends with the headers of the response, or with its body.</summary>
    HttpCompletionOption Completion { get; }

    /// <summary>Whether a node may take long to answer, so that only other requests reveal that it has fallen silent.</summary>
    bool IsLongWait => false;

    /// <summary>Creates the message of an attempt; a message can be sent only once.</summary>
    HttpRequestMessage NewRequest(Uri node);

    /// <summary>Returns the outcome of a response, and disposes of the response unless the outcome contains it.</summary>
    Task<T> ReadAsync(HttpResponseMessage response, CancellationToken cancellationToken);

    /// <summary>Returns the outcome of a connection that failed.</summary>
    T Broken(HttpRequestException failure);

    /// <summary>Returns the outcome of an attempt that took too long.</summary>
    /// <param name="mayBeSent">False if the node accepted no connection.</param>
    T Late(bool mayBeSent);

    /// <summary>Returns whether later requests start at the next node.</summary>
    /// <param name="outcome">The outcome; null if the attempt ended with an exception.</param>
    bool LeavesNode(T? outcome);

    /// <summary>Returns the pause before an attempt at the next node; null if this outcome is final.</summary>
    TimeSpan? PauseAfter(T outcome, Uri node, Uri next);
}
