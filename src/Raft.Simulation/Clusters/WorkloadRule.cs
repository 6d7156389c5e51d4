using Raft.Simulation.Workloads;

namespace Raft.Simulation.Clusters;

/// <summary>A property that only a workload can check. It never throws, because handlers would catch that.</summary>
/// <param name="name">The property's name, in lower case.</param>
/// <param name="group">The group that reports a violation.</param>
/// <param name="source">Where the property is promised.</param>
internal sealed class WorkloadRule(string name, SimulatedGroup group, string source = "docs/design/actors.md")
{
    public string Name => name;

    public long Examined { get; private set; }

    /// <summary>Counts one evaluation of the property.</summary>
    /// <returns>Whether it holds.</returns>
    public bool Holds(bool condition)
    {
        Examined++;
        return condition;
    }

    /// <summary>Counts one evaluation of the property, and ends the run after this step unless it holds.</summary>
    public void Require(bool condition, string fact, string contradiction)
    {
        if (!Holds(condition)) Violated(fact, contradiction);
    }

    /// <summary>Ends the run after this step.</summary>
    public void Violated(string fact, string contradiction) =>
        group.Observer.Found(new Violation(name, source, fact, contradiction));
}
