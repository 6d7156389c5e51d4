using Raft.Simulation;
using Raft.Simulation.Traces;

namespace Raft.Docs.Tests.Samples;

/// <summary>The failing seed of docs/simulate-your-own.md.</summary>
internal static class Simulations
{
    public static void Investigate(SimulationOptions bank)
    {
        var found = new Simulator(bank).Investigate(seed: 1, command: "dotnet run --project examples/Bank.Simulation");
        using var page = new StreamWriter("seed-1.html");
        SpaceTimeDiagram.Write(found.Trace, page);
    }
}
