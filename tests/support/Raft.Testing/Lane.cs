namespace Raft.Testing;

/// <summary>
/// The trait that takes a test out of <c>dotnet test</c>, as in <c>[Trait(Lane.Name, Lane.CI)]</c>. With both values, as from
/// its class and its method, a test is in <see cref="Soak"/>. <c>--filter</c> finds the tests of all lanes.
/// </summary>
public static class Lane
{
    public const string Name = "Lane";

    /// <summary>Real processes, slow tests, the browser and PostgreSQL: <c>.ci/run</c> runs them.</summary>
    public const string CI = "CI";

    /// <summary>Repetitions of what another lane shows once: <c>./dev soak tests</c> runs them.</summary>
    public const string Soak = "Soak";
}
