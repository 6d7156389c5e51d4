namespace Raft.Host.Commands.Shared;

/// <summary>Asks before something is done that can't be undone.</summary>
internal static class Confirmation
{
    /// <summary>Asks the user to type a name.</summary>
    /// <returns>Whether the user did.</returns>
    public static async Task<bool> IsGivenAsync(string name, TextWriter output, CancellationToken cancellationToken)
    {
        await output.WriteAsync($"Type {name} to continue: ").ConfigureAwait(false);
        await output.FlushAsync(cancellationToken).ConfigureAwait(false);
        return (await Console.In.ReadLineAsync(cancellationToken).ConfigureAwait(false))?.Trim() == name;
    }
}
