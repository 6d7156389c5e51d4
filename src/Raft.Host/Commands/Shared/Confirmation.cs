using Raft.Host.Client;

namespace Raft.Host.Commands.Shared;

/// <summary>Asks before something is done that can't be undone.</summary>
internal static class Confirmation
{
    /// <summary>Asks the user to type a name.</summary>
    /// <exception cref="CommandFailedException">The user did not.</exception>
    public static async Task RequireAsync(string name, TextWriter output, CancellationToken cancellationToken)
    {
        await output.WriteAsync($"Type {name} to continue: ", CancellationToken.None).ConfigureAwait(false);
        await output.FlushAsync(cancellationToken).ConfigureAwait(false);
        if ((await Console.In.ReadLineAsync(cancellationToken).ConfigureAwait(false))?.Trim() != name)
            throw new CommandFailedException("nothing was changed.");
    }
}
