namespace Raft.ReplicatedActors.Shapes;

/// <summary>Takes a state that is read without its actor, whose constructor may need services.</summary>
internal sealed class StateHolder<TState> : ReplicatedActor<TState>;
