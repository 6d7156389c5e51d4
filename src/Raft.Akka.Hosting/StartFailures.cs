using Raft.Actors.Configuration;
using Raft.ReplicatedActors;

namespace Raft.Hosting;

/// <summary>Ends a process that a wrong setting would end anyway with one sentence, instead of a stack and a core dump.</summary>
internal static class StartFailures
{
    private const int BadUsage = RaftConfigurationException.ExitCode;

    private static int _isOn;

    public static void ReportBriefly()
    {
        if (Interlocked.Exchange(ref _isOn, 1) == 0) AppDomain.CurrentDomain.UnhandledException += OnUnhandled;
    }

    private static void OnUnhandled(object sender, UnhandledExceptionEventArgs failure)
    {
        // A wrong setting that shows during the start is logged, and stops the host by canceling the rest of the start.
        if (failure.ExceptionObject is OperationCanceledException && Environment.ExitCode == BadUsage) Environment.Exit(BadUsage);
        if (failure.ExceptionObject is not Exception wrong
            || wrong is not (RaftConfigurationException or ActorDefinitionException))
            return;
        Console.Error.WriteLine(wrong.Message);
        Environment.Exit(BadUsage);
    }
}
