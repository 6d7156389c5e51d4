using System.CommandLine;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Benchmarks.Processes;
using Raft.Benchmarks.State;
using Raft.Host.Commands.Testing;
using Raft.Hosting;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Workflows;

namespace Raft.Benchmarks.Workflows;

/// <summary><c>workflow-node</c>: a <see cref="Worker"/> that is a web application with workflows and default settings.</summary>
internal sealed class WorkflowNode(IActorClient actors, StepClock clock)
{
    public const string Name = "workflow-node";

    /// <summary>The order to ask for a <see cref="Sleeper"/> by its number. The answer is 1 if it runs.</summary>
    public const string Sleeps = "sleeps";

    /// <summary>The orders to start the <see cref="Ticker"/>, and to say <see cref="StepClock.TakeFirst"/>.</summary>
    public const string Tick = "tick", FirstStep = "first-step";

    private const int SleptDays = 30;
    private const int TickMilliseconds = 20;

    /// <summary>The ports for HTTP follow those of the transport.</summary>
    public static string UrlOf(int number, int nodes, int firstPort) => $"http://127.0.0.1:{firstPort + nodes + number}";

    public static WorkerProcess Start(string data, int number, int nodes, int firstPort, MemoryLimit? limit = null) =>
        WorkerProcess.AsWebProject(limit, Name, data, $"{number}", $"{nodes}", $"{firstPort}");

    public static Command Create()
    {
        var data = new Argument<string>("data");
        Argument<int> number = new("number"), nodes = new("nodes"), port = new("first-port");
        var command = new Command(Name, "A process of the benchmarks of workflows.") { data, number, nodes, port };
        command.Hidden = true;
        command.SetAction(async (parsed, _) =>
        {
            var node = await StartAsync(
                parsed.GetValue(data)!, parsed.GetValue(number), parsed.GetValue(nodes), parsed.GetValue(port));
            await Worker.ServeAsync((_, _) => throw Worker.NoOrder(Worker.Run), node.ObeyAsync);
        });
        return command;
    }

    private static async Task<WorkflowNode> StartAsync(string data, int number, int nodes, int firstPort)
    {
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions
        {
            Args = [$"--urls={UrlOf(number, nodes, firstPort)}"],
            ContentRootPath = AppContext.BaseDirectory,
        });
        builder.Logging.SetMinimumLevel(LogLevel.Error);
        builder.Configuration["Raft:Data"] = data;
        builder.Configuration["Raft:NodeId"] = $"n{number + 1}";
        builder.Configuration["Raft:Members"] =
            string.Join(',', Enumerable.Range(0, nodes).Select(i => $"n{i + 1}=127.0.0.1:{firstPort + i}"));
        var clock = new StepClock();
        builder.Services.AddSingleton(clock);
        builder.UseRaft(raft => raft.AddActors(
            actors => actors.AddWorkflow<ThreeSteps>().AddWorkflow<FanOut>().AddWorkflow<Sleeper>().AddWorkflow<Ticker>()));

        var app = builder.Build();
        var client = app.Services.GetRequiredService<IActorClient>();
        app.MapPost("/ThreeSteps/{id}/run", (string id) => client.GetWorkflow<ThreeSteps>(id).RunAsync(0));
        app.MapPost("/FanOut/{id}/run", (string id, int steps) => client.GetWorkflow<FanOut>(id).RunAsync(steps));
        await app.StartAsync();
        return new WorkflowNode(client, clock);
    }

    private async Task<long[]> ObeyAsync(string order, int[] numbers)
    {
        switch (order)
        {
            case StateNode.Create: await StartSleepersAsync(numbers[0], numbers[1]); return [];
            case Sleeps: return [await SleeperOf(numbers[0]).GetStatusAsync() is { Status: WorkflowStatus.Running } ? 1 : 0];
            case Tick: await actors.GetWorkflow<Ticker>("ticker").StartAsync(TickMilliseconds); return [];
            case FirstStep: return [clock.TakeFirst()];
            default: throw Worker.NoOrder(order);
        }
    }

    private Task<LoadResult> StartSleepersAsync(int from, int to) => StateNode.CheckedAsync(LoadGenerator.RunAsync(
        StateNode.Clients, number => from + number < to, (_, number) => SleeperOf(from + number).StartAsync(SleptDays)));

    private IWorkflow<Sleeper> SleeperOf(int number) => actors.GetWorkflow<Sleeper>($"sleeper-{number}");
}
