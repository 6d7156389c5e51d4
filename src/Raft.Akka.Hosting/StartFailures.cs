using Raft.Actors.Configuration;
using Raft.ReplicatedActors;

namespace Raft.Hosting;

/// <summary>Ends a process that a wrong setting would end anyway with one sentence, instead of a stack and a core dump.</summary>
internal static class StartFailures
{
    private const int BadUsage = 2;

    private static int _isOn;

    public static void ReportBriefly()
    {
        if (Interlocked.Exchange(ref _isOn, 1) == 0) AppDomain.CurrentDomain.UnhandledException += OnUnhandled;
    }

    private static void OnUnhandled(object sender, UnhandledExceptionEventArgs failure)
    {
        if (failure.ExceptionObject is not Exception wrong
            || wrong is not (RaftConfigurationException or ActorDefinitionException))
            return;
        Console.Error.WriteLine(wrong.Message);
        Environment.Exit(BadUsage);
    }
}
