namespace Raft.Benchmarks.Counters;

/// <summary>What a node must know to start.</summary>
/// <param name="Number">Its number, from 0.</param>
/// <param name="FirstPort">The first of the free ports that all nodes share, two for each.</param>
/// <param name="Data">Where the counters are: the connection string of a database, or the folder of all journals.</param>
/// <param name="Groups">The number of Raft groups, or 0 for the default; Orleans has none.</param>
internal sealed record CounterNode(int Number, int FirstPort, string Data, int Groups);
