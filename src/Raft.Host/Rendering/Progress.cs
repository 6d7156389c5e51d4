using System.Diagnostics;
using Raft.Actors.Formatting;

namespace Raft.Host.Rendering;

/// <summary>Says every few seconds what a long command is doing. A step that ends sooner prints nothing.</summary>
/// <param name="error">Standard error, so that the command's output can be piped.</param>
internal sealed class Progress(TextWriter error)
{
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Runs a step. It may block its thread, as the opening of a large journal does.</summary>
    /// <param name="what">What it does, such as "Reading the journal".</param>
    /// <param name="step">The step.</param>
    /// <param name="file">The file that it reads, whose position tells how far it is; null for none.</param>
    public async Task ShowAsync(string what, Func<Task> step, Stream? file = null)
    {
        var (began, running) = (Stopwatch.GetTimestamp(), Task.Run(step));
        while (true)
        {
            await running.WaitAsync(Interval).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (running.IsCompleted) break;
            var bytes = file is { CanSeek: true }
                ? $", {Readable.Number(file.Position)} of {Readable.Number(file.Length)} bytes"
                : "";
            await error.WriteLineAsync($"{what}: {Stopwatch.GetElapsedTime(began).TotalSeconds:0} s{bytes}")
                .ConfigureAwait(false);
        }

        await running.ConfigureAwait(false);
    }

    /// <inheritdoc cref="ShowAsync"/>
    public async Task<T> GetAsync<T>(string what, Func<Task<T>> step, Stream? file = null)
    {
        T result = default!;
        await ShowAsync(what, async () => result = await step().ConfigureAwait(false), file).ConfigureAwait(false);
        return result;
    }
}
