namespace Raft.Simulation;

/// <summary>How a seed becomes a run. The same seed gives different runs with different strategies.</summary>
public enum SearchStrategy
{
    /// <summary>Each run has the given size, and faults hit any node at any time.</summary>
    Uniform,

    /// <summary>
    /// Most runs are shorter and smaller than the options allow, and faults hit a node at the moment when its role, its members
    /// or its snapshot change. This finds bugs in less processor time. The probabilities of faults also weigh the aimed ones, and
    /// where journals are truncated they are rolled back, too.
    /// </summary>
    Targeted,
}
