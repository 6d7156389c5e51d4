namespace Raft.Testing;

/// <summary>
/// A shell starts a background job with SIGINT ignored. All descendants inherit that, and .NET then installs no handler for it.
/// </summary>
public static class Interruptible
{
    /// <summary>Executes the program in its last arguments so that SIGINT reaches it. It needs the env of coreutils.</summary>
    public static IReadOnlyList<string> Launcher { get; } = OperatingSystem.IsLinux() ? ["env", "--default-signal=INT"] : [];
}
