namespace Raft.Actors.Configuration;

/// <summary>A configured value is wrong. The message is one line that names the key and the allowed values.</summary>
/// <param name="message">The line for the operator.</param>
/// <param name="inner">The parser's error; null if there is none.</param>
public sealed class RaftConfigurationException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>The exit code of a service that has a wrong setting.</summary>
    internal const int ExitCode = 2;

    /// <summary>Whether the message says all, so that a host which logs the failed start leaves out the stack trace.</summary>
    internal bool IsBrief { get; init; }

    /// <inheritdoc/>
    public override string ToString() => IsBrief ? Message : base.ToString();
}
