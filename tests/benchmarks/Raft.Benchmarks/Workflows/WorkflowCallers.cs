using System.Diagnostics;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Workflows;

/// <summary>Runs workflows over HTTP, in the same way for each system: a request starts one and gets its result.</summary>
/// <param name="urls">The nodes, which get the requests in turn.</param>
internal sealed class WorkflowCallers(string[] urls) : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Enough new ids to reach each partition of a system.</summary>
    private const int FirstRuns = 200;

    public HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Patience };

    /// <summary>Repeats a request to a system that is starting until it succeeds.</summary>
    /// <exception cref="TimeoutException">It does not.</exception>
    public static async Task UntilAsync(Func<CancellationToken, Task> request, CancellationToken cancellationToken)
    {
        for (var clock = Stopwatch.StartNew(); ; await Task.Delay(PollInterval, cancellationToken))
        {
            try
            {
                await request(cancellationToken);
                return;
            }
            catch (HttpRequestException e)
            {
                if (clock.Elapsed > Patience) throw new TimeoutException($"A system does not serve: {e.Message}", e);
            }
        }
    }

    public async Task UntilServedAsync(CancellationToken cancellationToken)
    {
        for (var i = 0; i < FirstRuns; i++) await UntilAsync(token => RunThreeStepsAsync(i, token), cancellationToken);
    }

    public Task<LoadResult> RunAsync(Load load, TimeSpan time, CancellationToken cancellationToken) => LoadGenerator.RunAsync(
        load.Clients, time, (_, number) => RunThreeStepsAsync(number, cancellationToken), cancellationToken);

    public Task FanOutAsync(int number, int steps, CancellationToken cancellationToken) =>
        RunAsync(number, $"{nameof(FanOut)}/{Guid.NewGuid()}/run?steps={steps}", steps, cancellationToken);

    public void Dispose() => Http.Dispose();

    private Task RunThreeStepsAsync(int number, CancellationToken cancellationToken) =>
        RunAsync(number, $"{nameof(ThreeSteps)}/{Guid.NewGuid()}/run", ThreeSteps.Result, cancellationToken);

    private async Task RunAsync(int number, string path, int result, CancellationToken cancellationToken)
    {
        using var answer = await Http.PostAsync($"{urls[number % urls.Length]}/{path}", content: null, cancellationToken);
        var text = await answer.Content.ReadAsStringAsync(cancellationToken);
        if (text != $"{result}") throw new HttpRequestException($"{path} was answered with {(int)answer.StatusCode}: {text}");
    }
}
