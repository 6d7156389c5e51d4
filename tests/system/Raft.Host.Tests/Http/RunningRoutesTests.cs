using Microsoft.AspNetCore.Http;
using Raft.Actors.AspNetCore.Access;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Doctor;
using Raft.Host.Client;
using Raft.Host.Rendering;
using Raft.Host.Tests.Commands;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Inspection;
using Raft.Testing.Services;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary>Running commands and the figures of methods, in the command line and the doctor.</summary>
public sealed class RunningRoutesTests(CheckoutService service) : IClassFixture<CheckoutService>
{
    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_command_line_and_the_doctor_lead_from_a_stuck_actor_to_the_cause()
    {
        var release = await service.JamAsync("checkout", "gateway");
        var running = await RunAsync("kinds", "--running");
        var actor = await RunAsync("kinds", "Till", "checkout");
        var doctor = await RunAsync("doctor", "--json");
        await release();

        const string Rows =
            @"(?m)^Till +checkout +Charge +\d+ s +2 +a call of Till gateway +Till gateway\nTill +gateway .*own code$";
        Assert.Matches(Rows, running.Output);
        Assert.Matches(Rows, actor.Output);
        Assert.Matches(
            @"Till gateway has been in Charge for [\d.]+ s, and awaits its own code. It holds up Till checkout. 2 calls are",
            doctor.Output);
        Assert.Equal("No command is running.\n", (await RunAsync("kinds", "--running")).Output);
    }

    [Fact]
    public async Task The_command_line_shows_a_failure_with_its_exception_for_the_method_and_for_the_actor()
    {
        await Assert.ThrowsAsync<ActorFailedException>(() => service.Actors.Get<Till>("never").TellAsync(new BreakTill("a\nb")));

        var methods = await RunAsync("kinds", "--methods");
        var actor = await RunAsync("kinds", "Till", "never");

        methods.EndedWith(ExitCode.Done);
        Assert.Matches(@"^KIND.*\nTill +BreakTill +[\d.]+ +0 +0 +1 .*s +never: IOException: a\\u000ab\n", methods.Output);
        Assert.StartsWith("Till never: no state, ", actor.Output, StringComparison.Ordinal);
        Assert.Matches(@"(?m)BreakTill +caller +failed +[\d.]+ .?s +IOException: a\\u000ab$", actor.Output);
    }

    [Fact]
    public async Task An_actor_shows_enums_by_their_names_and_a_period_exactly()
    {
        await service.Actors.Get<Till>("open").TellAsync(new OpenTill());

        var actor = await RunAsync("kinds", "Till", "open");

        Assert.Matches("(?s)\"Mode\": \"Open\".*, every 2 h 30 min\n", actor.Output);
    }

    [Theory]
    [InlineData("--running Till", "--running can't be combined with KIND.")]
    [InlineData("--methods --running", "--running can't be combined with --methods.")]
    [InlineData("--methods --limit 5", "--methods can't be combined with --limit.")]
    public async Task What_would_be_ignored_is_refused(string line, string why) =>
        Assert.Contains(why, (await RunAsync(["kinds", .. line.Split(' ')])).Error, StringComparison.Ordinal);

    [Theory]
    [InlineData("running")]
    [InlineData("methods")]
    public void Names_and_exceptions_need_the_role_that_states_need(string route)
    {
        var request = new DefaultHttpContext { Request = { Method = "GET" } }.Request;

        Assert.Equal(Roles.Needed(request, "kinds/{kind}/actor"), Roles.Needed(request, route));
        Assert.DoesNotContain($"GET {route}", StatusViewRoutes.Operations);
    }

    [Fact]
    public void The_doctor_warns_once_for_each_cause_and_for_a_postponed_reminder_and_notes_what_it_does_not_know()
    {
        static RunningCommand Of(string name, int seconds, int behind, RunningCommand? cause = null) => new(
            new("Till", name), "g", "Pay", TimeSpan.FromSeconds(seconds), seconds >= 10, CommandWait.Code, [], behind)
        {
            Chain = cause is null ? [] : [cause],
        };
        var cause = Of("c", 9, 1);
        var reminder = new PostponedMessage(new("Till", "e"), "Pay", "count", DateTimeOffset.UnixEpoch, "It crashed.");
        RunningCommand[] oldest = [Of("a", 25, 20, cause), Of("b", 12, 3, cause), cause, Of("d", 9, 9)];

        Finding[] findings = [.. RunningFindings.Of(new(oldest, Count: 4, [reminder], SilentGroups: ["h"]))];

        Assert.Equal([Severity.Warning, Severity.Warning, Severity.Note], findings.Select(one => one.Severity));
        Assert.Equal(
            "Till c has been in Pay for 9.0 s, and awaits its own code. It holds up Till a and 1 other actor. "
            + "24 calls are queued.",
            findings[0].What);
        Assert.Equal("The reminder count of Till e is postponed until 1970-01-01 00:00:00Z. It crashed.", findings[1].What);
        Assert.Equal(["h"], findings[2].Groups);
    }

    [Fact]
    public void The_doctor_begins_with_what_holds_up_the_most_and_counts_the_rest()
    {
        static RunningCommand Of(string name, int behind = 0) =>
            new(new("Till", name), "g", "Pay", TimeSpan.FromSeconds(20), IsSlow: true, CommandWait.Code, [], behind);
        RunningCommand[] oldest = [.. "abcde".Select(name => Of($"{name}")), Of("hot", 20) with { Chain = [Of("culprit")] }];
        var reminder = new PostponedMessage(new("Till", "e"), "Pay", "count", DateTimeOffset.UnixEpoch, "It crashed.");
        var running = new RunningCommands(oldest, Count: 9, [.. Enumerable.Repeat(reminder, 6)], SilentGroups: [])
        {
            SlowCount = 9,
            PostponedCount = 12,
        };

        string[] findings = [.. RunningFindings.Of(running).Select(one => one.What)];

        Assert.Matches("^Till culprit .* It holds up Till hot. 20 calls are queued.$", findings[0]);
        Assert.StartsWith("Till a ", findings[1], StringComparison.Ordinal);
        Assert.Equal("And 3 more commands are slow.", findings[5]);
        Assert.Equal("And 7 more messages or reminders are postponed.", findings[^1]);
    }

    [Fact]
    public void The_methods_name_a_process_whose_answer_was_cut()
    {
        using var output = new StringWriter();
        var overview = new MethodsOverview([], ["n1"], []) { OmittedMethods = new Dictionary<string, int> { ["n1"] = 40 } };

        RunningText.Write(output, MethodsAnswer.Of(overview));

        Assert.Contains("n1 was too large, so it lacks the 40 methods with", $"{output}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_search_shows_enums_by_their_names()
    {
        await service.Actors.Get<Till>("open").TellAsync(new OpenTill());

        var found = await RunAsync("kinds", "Till", "--by", "Mode", "--prefix", "open");

        Assert.Matches("(?m)^open +\"?Open\"? +.*\"Open\"", found.Output);
    }

    [Fact]
    public void A_postponed_reminder_is_not_shown_as_due_and_a_silent_group_not_as_idle()
    {
        using var output = new StringWriter();
        var actor = new ReplicatedActorAnswer("Till", "e", "g", 1, 1, true, 0, null, null, [new("count", -5)], [], 0)
        {
            Postponed = [new("Pay", "count", DateTimeOffset.UnixEpoch, "It crashed.")],
        };

        KindsText.Write(output, actor);
        RunningText.Write(output, new RunningAnswer([], Count: 0, [], SilentGroups: ["g"]));

        Assert.Matches("What it runs is unknown.*\nreminder count is postponed until 1970.* It crashed.\n\n", $"{output}");
        Assert.DoesNotContain("No command is running", $"{output}", StringComparison.Ordinal);
    }

    private Task<CommandRun> RunAsync(params string[] args) => CommandLine.RunAsync([], [.. args, "--node", $"{service.Url}ops"]);
}
