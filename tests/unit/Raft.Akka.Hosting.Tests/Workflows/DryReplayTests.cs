using Microsoft.Extensions.DependencyInjection;
using Raft.Hosting.Tests.Hosts;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Workflows;
using Raft.Simulation;

namespace Raft.Hosting.Tests.Workflows;

/// <summary>Later builds replay what a real host has exported.</summary>
public sealed class DryReplayTests(DryReplayTests.Export export) : IClassFixture<DryReplayTests.Export>
{
    [Fact]
    public void A_build_that_takes_the_recorded_steps_passes_and_runs_none()
    {
        var play = new Play(async (w, _) => await Start(w) + (await w.Wait<Note>()).Text + await w.Do("new"));

        Assert.Empty(play.Simulation.Replay(export.Scripts));
        Assert.Empty(play.Keys);
    }

    [Fact]
    public void A_build_that_differs_gets_each_workflow_that_has_not_ended_with_its_reason()
    {
        var problems = new Play(async (w, _) => await w.Do("check") + await Start(w)).Simulation.Replay(export.Scripts);

        Assert.Equal(
            [("Script", "broken", true), ("Script", "w1", false), ("Script", "w2", false), ("Script", "w3", false)],
            problems.Select(one => (one.Workflow, one.Id, one.IsPausedAlready)));
        Assert.All(problems, one => Assert.Contains(
            "step 1 was the step 'charge', and this build asks for the step 'check'", one.Reason, StringComparison.Ordinal));
    }

    [Fact]
    public void A_build_without_the_fix_leaves_a_paused_workflow_paused()
    {
        var problem = Assert.Single(new Play(Deployed).Simulation.Replay(export.Scripts));

        Assert.Equal(("broken", true), (problem.Id, problem.IsPausedAlready));
        Assert.Contains("A bug.", problem.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_method_that_hangs_on_one_history_does_not_hide_the_others()
    {
        using var hang = new ManualResetEventSlim();
        var play = new Play(async (w, input) =>
        {
            if (w.Id == "w1") hang.Wait();
            return w.Id == "w3" ? "" : await Deployed(w, 0);
        });
        var problems = Simulate
            .Actors(actors => actors.AddWorkflow<Script>().Add<Shelf>().HandlerTimeout = TimeSpan.FromSeconds(2))
            .Services(services => services.AddSingleton(play).AddSingleton<Stage>()).Replay(export.Scripts);
        hang.Set();

        Assert.Equal(["w1", "w3"], problems.Select(one => one.Id));
        Assert.Contains("must never block", problems[0].Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_class_that_the_build_lacks_is_named() => Assert.Contains(
        "give a renamed one [StoredName(\"Trip\")]", ProblemOf(actors => actors.Add<Shelf>()), StringComparison.Ordinal);

    [Fact]
    public void The_same_build_reads_its_input_and_its_unread_signals() =>
        Assert.Empty(Simulate.Actors(actors => actors.AddWorkflow<First.Trip>()).Replay(export.Trips));

    [Fact]
    public void An_input_that_would_be_misread_is_named() => Assert.Contains(
        "misread its input", ProblemOf(actors => actors.AddWorkflow<OtherInput.Trip>()), StringComparison.Ordinal);

    [Fact]
    public void An_unread_signal_that_would_be_misread_is_named() => Assert.Contains(
        "misread the unread signal Offer", ProblemOf(actors => actors.AddWorkflow<OtherSignal.Trip>()), StringComparison.Ordinal);

    [Fact]
    public void An_unread_signal_whose_class_is_gone_is_named() => Assert.Contains(
        "no class for its unread signal Bid7",
        Assert.Single(Simulate.Actors(actors => actors.AddWorkflow<First.Trip>())
            .Replay(export.Write(File.ReadAllText(export.Trips).Replace("\"Offer\"", "\"Bid7\"", StringComparison.Ordinal))))
            .Reason,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("", "has no workflows")]
    [InlineData("\n\r\n", "has no workflows")]
    [InlineData("id,status\n", "it is not a JSON object")]
    [InlineData("{\"name\":\"a\"}", "lacks the field")]
    [InlineData("{\"kind\":1,\"name\":\"a\",\"state\":{}}", "Line 1 of")]
    [InlineData("\n{\"kind\":\"Script\",\"name\":\"a\",\"sta", "Line 2 of")]
    [InlineData("{\"kind\":\"Script\",\"name\":\"a\",\"state\":{\"History\":5}}", "Line 1 of")]
    [InlineData("{\"kind\":\"Shelf\",\"name\":\"a\",\"state\":{\"Count\":1}}", "this Shelf has no history")]
    [InlineData("{\"kind\":\"Cart\",\"name\":\"a\",\"state\":{\"Count\":1}}", "this Cart has no history")]
    public void An_empty_or_wrong_file_is_an_error(string text, string why) => Assert.Contains(
        why,
        Assert.Throws<FormatException>(() => new Play(Deployed).Simulation.Replay(export.Scripts, export.Write(text))).Message,
        StringComparison.Ordinal);

    [Fact]
    public void No_file_and_a_missing_one_are_errors()
    {
        Assert.Throws<ArgumentException>(() => new Play(Deployed).Simulation.Replay());
        Assert.Throws<FileNotFoundException>(() => new Play(Deployed).Simulation.Replay($"{export.Scripts}.gone"));
    }

    private static async Task<string> Start(Script w) => await w.Do("charge") + await w.Shelf.Take(1);

    private static async Task<string> Deployed(Script w, int input) => await Start(w) + input switch
    {
        0 => (await w.Wait<Note>()).Text,
        1 => "",
        _ => throw new InvalidOperationException("A bug."),
    };

    private string ProblemOf(Action<ReplicatedActorsOptions> build) =>
        Assert.Single(Simulate.Actors(build).Replay(export.Trips)).Reason;

    /// <summary>The files of a host with waiting, done and paused workflows.</summary>
    public sealed class Export : IAsyncLifetime, IDisposable
    {
        private readonly TempFolder _root = new();

        public string Scripts => _root.File("Script.jsonl");

        public string Trips => _root.File("Trip.jsonl");

        public async Task InitializeAsync()
        {
            var builder = Service.Builder(_root, "Production");
            builder.Services.AddSingleton(new Stage(new Play(Deployed), TimeProvider.System));
            builder.UseRaft(
                raft => raft.AddActors(actors => actors.AddWorkflow<Script>().AddWorkflow<First.Trip>().Add<Shelf>()));
            await using var host = await Service.StartAsync(builder.Build());
            foreach (var (id, input) in new[] { ("w1", 0), ("w2", 0), ("w3", 0), ("done", 1), ("broken", 2) })
            {
                await host.Actors.GetWorkflow<Script>(id).StartAsync(input);
                await Eventually.GetAsync(
                    () => host.Actors.QueryAsync<ActorOf<Script>, HistoryPage>(id, new ReadHistory(0), default, default),
                    history => history.Count >= 5);
            }

            var trip = host.Actors.GetWorkflow<First.Trip>("rome");
            await trip.StartAsync(new First.Booking(2));
            await trip.SignalAsync(new First.Offer(100));
            await trip.SignalAsync("a text");
            foreach (var kind in new[] { "Script", "Trip" })
                await File.WriteAllLinesAsync(
                    _root.File($"{kind}.jsonl"),
                    await host.Get<ActorInspector>().States.ExportAsync(kind).Select(one => one.Line).ToListAsync());
        }

        public string Write(string text)
        {
            var file = _root.File(Path.GetRandomFileName());
            File.WriteAllText(file, text);
            return file;
        }

        public Task DisposeAsync() => Task.CompletedTask;

        public void Dispose() => _root.Dispose();
    }

    private static class First
    {
        public sealed record Booking(int Nights);

        public sealed record Offer(int Price);

        public sealed class Trip : Workflow<Booking>
        {
            protected override Task Run(Booking input) => Delay(TimeSpan.FromDays(input.Nights));
        }
    }

    private static class OtherInput
    {
        public sealed record Booking(string Nights);

        public sealed class Trip : Workflow<Booking>
        {
            protected override Task Run(Booking input) => Delay(TimeSpan.FromDays(input.Nights.Length));
        }
    }

    private static class OtherSignal
    {
        public sealed record Offer(int Cents);

        public sealed class Trip : Workflow<First.Booking>
        {
            protected override async Task Run(First.Booking input)
            {
                await Delay(TimeSpan.FromDays(input.Nights));
                await Receive<Offer>();
            }
        }
    }
}
