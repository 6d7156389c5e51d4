using System.CommandLine;
using System.Diagnostics;
using Raft.Actors.Planning;

namespace Raft.Benchmarks.Planning;

/// <summary>Times the planner of placement at a size that no real processes reach on one machine.</summary>
internal static class PlannerCommand
{
    private const int Processes = 100;
    private const int Groups = 10_000;
    private const int Rounds = 21;

    public static Command Create()
    {
        var command = new Command("planner", "The time to plan the replicas of 10,000 groups on 100 processes in three zones.");
        command.SetAction(_ => Run());
        return command;
    }

    private static void Run()
    {
        PlannedProcess[] all = [.. Enumerable.Range(0, Processes).Select(NewProcess)];
        PlannedGroup[] empty = [.. Enumerable.Range(0, Groups).Select(i => new PlannedGroup($"orders-{i}", [], Replicas: 3))];
        var voters = ReplicaPlanner.Place(new Layout(all, []), empty);
        var settled = new Layout(all, [.. empty.Select((group, i) => group with { Voters = voters[i] })], Tolerance: 0.2);
        Console.WriteLine("| case | next moves, ms | whole plan, ms | moves |\n| --- | --- | --- | --- |");
        Print("nothing to do", settled);
        Print("a process is dead", settled with { Processes = [all[0] with { IsDead = true }, .. all[1..]] });
        Print("a process is new", settled with { Processes = [.. all, NewProcess(Processes)] });
    }

    private static PlannedProcess NewProcess(int number) => new($"n{number}") { Zone = $"z{number % 3}", Machine = $"m{number}" };

    private static void Print(string name, Layout layout) => Console.WriteLine(
        $"| {name} | {Median(() => ReplicaPlanner.Next(layout, [], max: 4).Count):0} "
        + $"| {Median(() => ReplicaPlanner.Plan(layout).Count()):0} | {ReplicaPlanner.Plan(layout).Count()} |");

    private static double Median(Func<int> plan) => Enumerable.Range(0, Rounds).Select(_ =>
    {
        var began = Stopwatch.GetTimestamp();
        plan();
        return Stopwatch.GetElapsedTime(began).TotalMilliseconds;
    }).Order().ElementAt(Rounds / 2);
}
