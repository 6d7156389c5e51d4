namespace Raft.Programs.Hosting;

/// <summary>Describes an exception that nothing has handled. The runtime would print its stack and abort the process.</summary>
internal static class UnexpectedFailure
{
    /// <summary>Returns one line, or with <c>RAFT_LOG_LEVEL=debug</c> the whole exception.</summary>
    public static string Describe(Exception failure)
    {
        if (string.Equals(Environment.GetEnvironmentVariable("RAFT_LOG_LEVEL"), "debug", StringComparison.OrdinalIgnoreCase))
            return failure.ToString();
        var cause = failure.GetBaseException();
        return $"Unexpected {cause.GetType().Name}: {cause.Message.ReplaceLineEndings(" ").TrimEnd('.', ' ')}. "
            + "RAFT_LOG_LEVEL=debug shows where.";
    }
}
