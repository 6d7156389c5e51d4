using Raft.Actors.Configuration;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Groups;

/// <summary>
/// Creates a state machine to check that this works: a failure at the start of the node would only stop the node.
/// </summary>
internal static class StateMachineTrial
{
    /// <returns>The class of the state machine.</returns>
    /// <exception cref="RaftConfigurationException">It can't be created.</exception>
    public static Type Run(Func<IStateMachine> create)
    {
        try
        {
            return create().GetType();
        }
        catch (Exception e)
        {
            throw new RaftConfigurationException($"its state machine can't be created: {e.Message.ReplaceLineEndings(" ")}", e);
        }
    }
}
