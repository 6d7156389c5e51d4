using Raft.Simulation;
using Raft.Simulation.Scenarios;
using Raft.Simulation.Workloads;

/// <summary>Former members of types that still exist. Without a namespace, they need no using directive.</summary>
public static class FormerSimulationMembers
{
    internal const string Warning = "RAFT100";

    extension(RequestType)
    {
        [Obsolete("Use RequestType.Query.", DiagnosticId = Warning)]
        public static RequestType Question => RequestType.Query;

        [Obsolete("Use RequestType.StaleQuery.", DiagnosticId = Warning)]
        public static RequestType StaleQuestion => RequestType.StaleQuery;

        [Obsolete("Use RequestType.LeaseQuery.", DiagnosticId = Warning)]
        public static RequestType LeaseQuestion => RequestType.LeaseQuery;

        [Obsolete("Use RequestType.FollowerQuery.", DiagnosticId = Warning)]
        public static RequestType FollowerQuestion => RequestType.FollowerQuery;
    }

    extension(Simulator simulator)
    {
        [Obsolete("Use the parameter name cancellationToken.", DiagnosticId = Warning)]
        public Investigation Investigate(long seed, string command, CancellationToken cancellation) =>
            simulator.Investigate(seed, command, cancellation);

        [Obsolete("Use the parameter name cancellationToken.", DiagnosticId = Warning)]
        public SimulationReport Run(
            SeedRange seeds,
            int parallelism = 0,
            bool stopAtFirst = false,
            Action<RunResult>? progress = null,
            CancellationToken cancellation = default) => simulator.Run(seeds, parallelism, stopAtFirst, progress, cancellation);
    }

    extension(ScenarioRequest request)
    {
        [Obsolete("Use ExpectUnavailable.", DiagnosticId = Warning)]
        public void ExpectNotDone() => request.ExpectUnavailable();
    }
}
