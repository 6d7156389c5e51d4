using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
namespace Raft.Actors.Delivery;

/// <summary>Holds the calls that a leader's handlers make, and says why some may still be under way.</summary>
internal sealed class CallHolding(IHeldCalls calls, RaftSettings settings)
{
    /// <summary>
    /// A leader can't know which calls its predecessor has made. That one steps down within two election timeouts, and a request
    /// timeout later its clients have sent their commands again, or have given up; those that wait longer are shut out.
    /// </summary>
    public EffectsHeld Hold(bool freezes, TimeSpan ledFor, EffectsHeld answer)
    {
        answer = answer with { Obstacle = calls.Hold(freezes) ?? "" };
        if (!calls.MayHavePredecessor) return answer;
        if (!settings.IsCheckQuorumOn)
            return answer with
            {
                Obstacle = "raft.check-quorum is off, and a former leader may still run handlers",
                WaitMilliseconds = EffectsHeld.ForEver,
            };
        var left = (2 * settings.ElectionTimeoutMax) + settings.Client.RequestTimeout - ledFor;
        if (left <= TimeSpan.Zero)
            return calls.CutOff(settings.Client.RequestTimeout)
                ? answer
                : answer with { Obstacle = "its leader has yet to shut out the commands that the former one began" };
        return answer with
        {
            Obstacle = "its leader is new, and clients may still repeat the commands that the former one began",
            WaitMilliseconds = (long)Math.Ceiling(left.TotalMilliseconds),
        };
    }
}
