using Raft.Actors.Protocol;

namespace Raft.Actors.StateMachines;

/// <summary>A query that is answered later. It is answered, refused or overloaded exactly once.</summary>
internal interface IPendingQuery
{
    /// <summary>The cluster of the node that answers, whose id tells how often the group was recovered.</summary>
    ClusterId Cluster => default;

    /// <summary>Whether a majority or a lease has shown that the state has all that was committed when the query began.</summary>
    bool IsLinearizable => false;

    /// <summary>It has waited, and reads the state only on this turn. So its reply names the entry that is applied now.</summary>
    void OnReading()
    {
    }

    /// <summary>Sends the answer, whose bytes must not change.</summary>
    void Answer(ReadOnlyMemory<byte> answer);

    /// <summary>The query can never succeed as it is.</summary>
    /// <param name="why">What to change, as a sentence.</param>
    /// <param name="redirect">Where to send it instead, in the state machine's format.</param>
    void Refuse(string why, byte[]? redirect = null);

    /// <summary>There is no room for the query, and the client tries again.</summary>
    void Overload();
}
