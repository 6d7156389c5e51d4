namespace Raft.Actors.StateMachines.Proto;

internal sealed partial class Sessions
{
    /// <summary>The generator reserves this name.</summary>
    public Types? Types
    {
        get => Types_;
        set => Types_ = value;
    }
}
