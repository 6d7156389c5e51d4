using System.CommandLine;
using System.Diagnostics;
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

    /// <summary>The order to say whether this process leads: 1 or 0.</summary>
    public const string Leads = "leads";

    /// <summary>
    /// The order to write for some milliseconds. The answer has the longest write in ticks, and the number of those that took
    /// <see cref="Delayed"/> or longer.
    /// </summary>
    public const string Pauses = "pauses";

    public static readonly TimeSpan Delayed = TimeSpan.FromMilliseconds(100);

    private const int Creators = 32;

    private readonly SmallBank _bank = new(service);

    public static Command Create()
    {
        Argument<string> system = new("system"), data = new("data");
        Argument<int> number = new("number"), nodes = new("nodes"), port = new("first-port");
        var hasWorker = new Argument<bool>("has-worker");
        var command = new Command(Name, "A process of 'calls', 'transactions' and 'workers'.")
        {
            system, data, number, nodes, port, hasWorker,
        };
        command.Hidden = true;
        command.SetAction(async (parsed, _) =>
        {
            var builder = WebApplication.CreateBuilder(
                new WebApplicationOptions { Args = ["--urls=http://127.0.0.1:0"], ContentRootPath = AppContext.BaseDirectory });
            builder.Logging.SetMinimumLevel(LogLevel.Error);
            if (parsed.GetValue(system) == ActorService.WithLeases) builder.Configuration["Raft:LeaseReads"] = "all";
            if (parsed.GetValue(hasWorker)) builder.Configuration[ActorService.HasWorker] = "true";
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
        Leads => [await ((ActorService)service).LeadsAsync() ? 1 : 0],
        Pauses => await PausesAsync(TimeSpan.FromMilliseconds(numbers[0])),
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

    private async Task<long[]> PausesAsync(TimeSpan time)
    {
        var writes = new List<TimeSpan>();
        for (var all = Stopwatch.StartNew(); all.Elapsed < time;)
        {
            var begun = all.Elapsed;
            await service.AddAsync(TallyNames.Of(writes.Count % TallyNames.Count));
            writes.Add(all.Elapsed - begun);
        }

        return [writes.Max().Ticks, writes.Count(write => write >= Delayed)];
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
