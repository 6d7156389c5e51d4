using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Runtime;

/// <summary>A state machine with limits of its own, which the metrics and the doctor report.</summary>
internal interface ILimitedStateMachine
{
    /// <summary>Any thread calls this, also during a command, so it must read only plain numbers.</summary>
    IEnumerable<LimitUse> ReadLimits(RaftSettings settings);
}
