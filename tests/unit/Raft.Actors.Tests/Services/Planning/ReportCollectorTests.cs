using Raft.Actors.Planning;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Actors.Tests.Planning;

public sealed class ReportCollectorTests
{
    private static readonly NodeId[] Nodes = [new("n1")];

    private readonly List<TaskCompletionSource<ProcessReport?>> _questions = [];
    private readonly ReportCollector _collector;

    public ReportCollectorTests() => _collector = new ReportCollector(_ =>
    {
        _questions.Add(new TaskCompletionSource<ProcessReport?>());
        return _questions[^1].Task;
    });

    [Fact]
    public async Task Only_the_first_round_waits_for_a_silent_process()
    {
        await RoundAsync(answer: null);

        Assert.True(_collector.CollectAsync(Nodes).IsCompleted);
        _questions[^1].SetResult(null);
        Assert.True(_collector.CollectAsync(Nodes).IsCompleted);
        Assert.Equal(3, _questions.Count);
    }

    [Fact]
    public async Task A_process_that_answers_a_probe_is_asked_for_a_fresh_report()
    {
        await RoundAsync(answer: null);
        _questions[^1].SetResult(ReportIn("old"));

        Assert.Equal("new", (await RoundAsync(ReportIn("new")))?.Facts.Zone);
    }

    private static ProcessReport ReportIn(string zone) => new("n1", new ProcessFacts(zone, "", []), []);

    private async Task<ProcessReport?> RoundAsync(ProcessReport? answer)
    {
        var round = _collector.CollectAsync(Nodes);
        _questions[^1].SetResult(answer);
        return Assert.Single(await round);
    }
}
