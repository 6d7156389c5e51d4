using System.CommandLine;
using Raft.Actors.AspNetCore.Answers;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Operating;

/// <summary><c>raft transfer</c>: transfers leadership to another node.</summary>
internal static class TransferCommand
{
    /// <summary>By default, a leader waits for up to 23 s for its work and its handlers.</summary>
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(40);

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var target = TextOption.Argument("NODE", "The new leader. Default: the most up-to-date follower.");
        target.CompletionSources.Add(NodeNames.Complete);
        var timeout = DurationArgument.Timeout("Wait this long for the answer, such as for slow scripts. Default: 40s.");
        var command = new ClientCommand(
            "transfer",
            "Transfer leadership to another node, without waiting for an election timeout and without losing a write.",
            "from, to and term")
        {
            target,
            timeout,
        };
        return command.WithGroupOption().Does((call, cancellationToken) => call.PostAsync<TransferAnswer>(
            "/api/leadership/transfer", new { to = call.Parsed.GetValue(target) }, TransferText.Write, cancellationToken,
            call.Parsed.GetValue(timeout) ?? DefaultTimeout));
    }
}
