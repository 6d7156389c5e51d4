namespace Raft.Simulation.Scenarios;

/// <summary>An expectation of a scenario or of a test failed.</summary>
public sealed class ScenarioException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="message">The expectation, what was found, and the state of all nodes.</param>
    public ScenarioException(string message)
        : base(message)
    {
    }

    internal ScenarioException(string message, Exception? cause)
        : base(message, cause)
    {
    }
}
