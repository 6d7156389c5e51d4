using System.CommandLine;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using Raft.Benchmarks.Processes;
using Raft.Benchmarks.State;
using Raft.Benchmarks.Typed;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Calls;

/// <summary><c>calls-node</c>: a <see cref="Worker"/> that is a web application with a node or a silo, and its callers.</summary>
internal sealed class CallsNode(ICalledService service)
{
    public const string Name = "calls-node";

    /// <summary>The order to create actors: the numbers of counters and of customers.</summary>
    public const string Fill = "fill";

    /// <summary>The order to run a load: callers, milliseconds, and the index of the workload.</summary>
    public const string Call = "call";

    /// <summary>The orders to say what this process has paid in and has in doubt, and what all customers have.</summary>
    public const string Paid = "paid", Total = "total";

    private const int Creators = 32;

    private readonly SmallBank _bank = new(service);

    public static Command Create()
    {
        Argument<string> system = new("system"), data = new("data");
        Argument<int> number = new("number"), nodes = new("nodes"), port = new("first-port");
        var command = new Command(Name, "A process of 'calls' and 'transactions'.") { system, data, number, nodes, port };
        command.Hidden = true;
        command.SetAction(async (parsed, _) =>
        {
            var builder = WebApplication.CreateBuilder(
                new WebApplicationOptions { Args = ["--urls=http://127.0.0.1:0"], ContentRootPath = AppContext.BaseDirectory });
            builder.Logging.SetMinimumLevel(LogLevel.Error);
            Func<WebApplicationBuilder, int, int, int, string, Task<ICalledService>> start =
                parsed.GetValue(system) == GrainService.Name ? GrainService.StartAsync : ActorService.StartAsync;
            var node = new CallsNode(await start(
                builder, parsed.GetValue(number), parsed.GetValue(nodes), parsed.GetValue(port), parsed.GetValue(data)!));
            await Worker.ServeAsync((_, _) => throw Worker.NoOrder(Worker.Run), node.ObeyAsync);
        });
        return command;
    }

    private async Task<long[]> ObeyAsync(string order, int[] numbers) => order switch
    {
        Fill => await FillAsync(numbers[0], numbers[1]),
        Call => Worker.AnswerOf(await LoadGenerator.RunAsync(
            numbers[0], TimeSpan.FromMilliseconds(numbers[1]), (caller, _) => CallAsync(CallWorkload.All[numbers[2]], caller))),
        Paid => [_bank.PaidIn, _bank.InDoubt],
        Total => [await _bank.TotalAsync()],
        _ => throw Worker.NoOrder(order),
    };

    /// <summary>A caller that is answered at once yields, or it would keep its thread from the other callers.</summary>
    private async Task CallAsync(CallWorkload workload, int caller)
    {
        var call = workload.Call(service, _bank, caller);
        if (call.IsCompleted) await Task.Yield();
        await call;
    }

    private async Task<long[]> FillAsync(int counters, int customers)
    {
        await StateNode.CheckedAsync(LoadGenerator.RunAsync(
            Creators,
            i => i < counters + customers,
            (_, i) => i < counters ? service.AddAsync(TallyNames.Of(i)) : _bank.OpenAsync(i - counters)));
        return [];
    }
}
