using System.Runtime.CompilerServices;

namespace Raft.Host.Tests.Processes;

/// <summary>
/// The programs that these tests start end before it pays to compile their hot methods a second time, which costs a node a third
/// of its processor time. They inherit the setting; this process has read its own already.
/// </summary>
internal static class ShortLives
{
    [ModuleInitializer]
    internal static void PostponeOptimization() => Environment.SetEnvironmentVariable("DOTNET_TC_CallCountingDelayMs", "FFFFFF");
}
