using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Raft.Actors.Protocol;

namespace Raft.Actors.Reporting;

/// <summary>
/// Drops the lines of Akka.NET for which <see cref="QuietLog"/> and <see cref="PeerReporter"/> have sentences. It names each of
/// them, so a line that nobody foresaw stays in the log. Thread-safe.
/// </summary>
internal sealed partial class NoiseFilter : LogFilterBase
{
    private static readonly string[] StartAndStop =
    [
        "Starting remoting", "Remoting started", "Remoting now listens", "Shutting down remote daemon", "Remote daemon shut down",
        "Remoting shut down", "Starting coordinated shutdown from CLR",
        $"CoordinatedShutdown invoked due to [Reason:{typeof(CoordinatedShutdown.ClrExitReason)}]",
    ];

    private static readonly string[] FailedConnection =
    [
        "AssociationError", "Tried to associate with unreachable", "Association with remote system", "Removing receive buffers",
        "Disassociated", "Quarantined address",
    ];

    /// <summary>These may name a random port in place of the peer. Akka.Remote also reports the association that fails.</summary>
    private static readonly string[] FailedSocket =
        ["No response from remote", "Connection was reset by the remote peer", "Socket read operation aborted"];

    private volatile Func<Address, bool> _isPeer = _ => false;
    private volatile Func<bool> _isDebugging = () => false;

    /// <summary>With filters of sources alone, Akka.NET would print messages without time, level and source.</summary>
    public override LogFilterType FilterType => LogFilterType.Content;

    /// <summary>The filter of an ActorSystem; null in a client, and if the application has replaced the filters.</summary>
    public static NoiseFilter? Of(ActorSystem system) =>
        system.Settings.Setup.Get<LogFilterSetup>().GetOrElse(null!)?.Filters.OfType<NoiseFilter>().FirstOrDefault();

    /// <summary>Connects the filter to its ActorSystem, which is created after it.</summary>
    /// <param name="isPeer">Whether another node of a group, or a client, has an address.</param>
    /// <param name="isDebugging">Whether all lines are wanted.</param>
    public void Start(Func<Address, bool> isPeer, Func<bool> isDebugging) => (_isPeer, _isDebugging) = (isPeer, isDebugging);

    /// <inheritdoc/>
    public override LogFilterDecision ShouldKeepMessage(LogEvent content, string? expandedMessage = null) =>
        !_isDebugging() && IsOfAkka(content.LogClass) && IsNoise(content) ? LogFilterDecision.Drop : LogFilterDecision.Keep;

    private static bool IsOfAkka(Type? type) => type?.Namespace?.StartsWith("Akka.", StringComparison.Ordinal) == true;

    private bool IsNoise(LogEvent log)
    {
        var text = TextOf(log);
        bool Begins(string start) => text.StartsWith(start, StringComparison.Ordinal);
        if (log is Info && (StartAndStop.Any(Begins) || IsEarlyDeadLetter(text) || RemotingSetup().IsMatch(text))) return true;
        if (log.LogClass.Assembly == typeof(RemoteTransport).Assembly && FailedSocket.Any(Begins)) return true;
        return FailedConnection.Any(Begins) && Addresses().Matches($"{Uri.UnescapeDataString(log.LogSource)} {text}")
            .Any(found => Address.TryParse(found.Value, out var address) && _isPeer(address!));
    }

    /// <summary>A line of the application can have a class of Akka.NET, and a template that does not fit its values.</summary>
    private static string TextOf(LogEvent log)
    {
        try
        {
            return log.Message?.ToString() ?? "";
        }
        catch (FormatException)
        {
            return "";
        }
    }

    /// <summary>Akka.NET logs dead letters for a moment before the <see cref="DeadLetterFilter"/> runs.</summary>
    private static bool IsEarlyDeadLetter(string text) => DeadLetter().Match(text) is { Success: true } letter
        && typeof(RaftRpc).Assembly.GetType($"{typeof(RaftRpc).Namespace}.{letter.Groups["type"].Value}") is not null;

    [GeneratedRegex(@"akka[a-z.]+://[\w-]+@(?:\[[^\]]+\]|[\w.-]+):\d+")]
    private static partial Regex Addresses();

    [GeneratedRegex(@"\AMessage \[(?<type>\w+)\] .*?/user/raft[.-].*? was not delivered")]
    private static partial Regex DeadLetter();

    /// <summary>Akka.Remote leaves this message of its own start unhandled. A busy machine logs it.</summary>
    [GeneratedRegex(@"\AMessage \[Internals\] to \[[^\]]*/system/remoting-terminator#")]
    private static partial Regex RemotingSetup();
}
