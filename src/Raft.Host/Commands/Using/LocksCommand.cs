using System.CommandLine;
using Raft.Actors.AspNetCore.Answers;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Using;

/// <summary><c>raft locks</c>: lists the locks and elections, or the contenders of one.</summary>
internal static class LocksCommand
{
    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var name = LockCommand.NameArgument("Show the holder of this lock, and those who wait.");
        name.Arity = ArgumentArity.ZeroOrOne;
        var prefix = new Option<string?>("--prefix") { Description = "List only names that start with this text." };
        var limit = NumberOption.Limit("locks");
        var after = new Option<string?>("--after") { Description = "Continue a listing after this name.", HelpName = "NAME" };
        var command = new ClientCommand(
            "locks", "List the locks and elections that have a holder, or the queue of one.", "the response of /api/locks")
        {
            name, prefix, limit, after,
        };
        return command.Does((call, cancellationToken) => call.Parsed.GetValue(name) is { } one
            ? call.ShowAsync<ContendersAnswer>($"/api/locks/{Uri.EscapeDataString(one)}", LockText.Write, cancellationToken)
            : ListAsync(call, $"/api/locks?{call.QueryOf(prefix, limit, after)}", cancellationToken));
    }

    private static async Task ListAsync(ClientCall call, string path, CancellationToken cancellationToken)
    {
        var page = await call.ShowAsync<LockPageAnswer>(path, LockText.Write, cancellationToken).ConfigureAwait(false);
        if (page.Next is not null && !call.IsJson)
            await call.Error.WriteLineAsync(
                "There are more. Continue with --after and the last name.", CancellationToken.None).ConfigureAwait(false);
    }
}
