using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Groups;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Operating;

/// <summary><c>raft snapshot</c>: makes a node take a snapshot.</summary>
internal static class SnapshotCommand
{
    /// <summary>Creates the command.</summary>
    public static ClientCommand Create() => new ClientCommand(
        "snapshot",
        "Make a node take a snapshot of its state and drop the log entries that the snapshot replaces.",
        "the response of /api/snapshot").WithGroupOption().Does(RunAsync);

    private static async Task RunAsync(ClientCall call, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/api/snapshot") { Content = JsonContent.Create(new { }) };
        using var answer = await new Progress(call.Error)
            .GetAsync("Waiting for the snapshot", () => call.Api.SendAsync(request, cancellationToken, SnapshotWait.Limit))
            .ConfigureAwait(false);
        var text = await answer.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false);
        await call.PrintAsync(call.Api.Parse<SnapshotAnswer>(text), text, SnapshotText.Write).ConfigureAwait(false);
    }
}
