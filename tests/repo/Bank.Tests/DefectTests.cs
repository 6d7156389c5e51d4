using Xunit;
using Xunit.Abstractions;

namespace Bank.Tests;

/// <summary>Three processes that are restarted when they end. A message between actors ends the one that handles it.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class DefectTests(ITestOutputHelper output) : IDisposable
{
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromMinutes(1) };
    private readonly CancellationTokenSource _patience = new(TimeSpan.FromMinutes(4));
    private readonly ServiceProcesses _service = new("Bank.Tests.dll");
    private int _endings;

    private string[] Notes =>
        [.. Directory.GetFiles(_service.Data, $"*.{DefectiveService.Notes}").SelectMany(File.ReadAllLines)];

    public void Dispose()
    {
        foreach (var line in Notes.Order(StringComparer.Ordinal)) output.WriteLine(line);
        _service.Dispose();
        _patience.Dispose();
        _http.Dispose();
    }

    [Fact]
    public async Task An_endless_recursion_parks_its_message_and_ends_one_process_once()
    {
        await Eventually.TrueAsync(async () => await SendAsync("recursion") == 0 && _endings > 0);
        await RestartAllAsync();

        await Eventually.TrueAsync(async () => await SendAsync("recursion?discards=true") == 1);
        Assert.Equal((1, 1), (_endings, Count("runs recursion")));
    }

    [Theory]
    [InlineData("failfast")]
    [InlineData("exit")]
    public async Task A_message_that_ends_its_process_ends_two_and_is_then_kept(string defect)
    {
        await SendAsync(defect);
        await Eventually.TrueAsync(() => Supervise() && Count("The message is kept") > 0 && _endings >= 2);
        var before = Count("The message is kept");
        await RestartAllAsync();
        await Eventually.TrueAsync(() => Supervise() && Count("The message is kept") > before && Count("runs nothing") > 0);

        Assert.Equal((2, 2), (_endings, Count($"runs {defect}")));
        Assert.Equal(0, await SendAsync(defect));
    }

    private int Count(string text) => Notes.Count(line => line.Contains(text, StringComparison.Ordinal));

    private bool Supervise()
    {
        foreach (var node in Enumerable.Range(0, _service.Urls.Count).Where(_service.HasEnded))
        {
            _endings++;
            _service.Restart(node);
        }

        return true;
    }

    private async Task RestartAllAsync()
    {
        Supervise();
        for (var node = 0; node < _service.Urls.Count; node++) _service.Kill(node);
        for (var node = 0; node < _service.Urls.Count; node++) _service.Restart(node);
        await SendAsync("nothing");
    }

    /// <returns>The number of messages that have come back to their sender.</returns>
    private async Task<int> SendAsync(string defect)
    {
        using var answer = await ServiceProcesses.AgainAsync(
            _service.Urls,
            url =>
            {
                Supervise();
                return _http.GetAsync($"{url}/{defect}", _patience.Token);
            },
            _patience.Token);
        return await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<int>(_patience.Token);
    }
}
