using System.CommandLine;
using Raft.Benchmarks.Processes;

namespace Raft.Benchmarks.Placement;

/// <summary><c>placed-node</c>: one process of <see cref="PlacedCluster"/>. It is a <see cref="Worker"/>.</summary>
/// <param name="data">The folder of all services.</param>
internal sealed class PlacedNode(string data)
{
    /// <summary>The name of the command.</summary>
    public const string Name = "placed-node";

    /// <summary>The order to become a part of a service: the number of the process, the service's first port.</summary>
    public const string Start = "start";

    /// <summary>The order to stop being one.</summary>
    public const string Stop = "stop";

    /// <summary>The order to write documents: first, end.</summary>
    public const string Write = "write";

    /// <summary>The order to call counters from now on: calls per second.</summary>
    public const string Pace = "pace";

    /// <summary>The order to answer with <see cref="PacedLoad.Take"/>.</summary>
    public const string Take = "take";

    /// <summary>The order to answer with the numbers of a <see cref="Standing"/>: the number of processes.</summary>
    public const string Look = "look";

    private PlacedService? _service;

    private PlacedService Service => _service ?? throw new InvalidOperationException("The process has no service.");

    /// <summary>Returns the folder of the service with a first port.</summary>
    public static string FolderOf(string data, int firstPort) => Path.Combine(data, $"service-{firstPort}");

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var data = new Argument<string>("data");
        var command = new Command(Name, "A process of 'placement', which starts it.") { data };
        command.Hidden = true;
        command.SetAction((parsed, _) => Worker.ServeAsync(
            (_, _) => throw Worker.NoOrder(Worker.Run), new PlacedNode(parsed.GetValue(data)!).ObeyAsync));
        return command;
    }

    private async Task<long[]> ObeyAsync(string order, int[] numbers)
    {
        switch (order)
        {
            case Start:
                _service = await PlacedService.StartAsync(numbers[0], numbers[1], FolderOf(data, numbers[1]));
                return [];
            case Stop:
                await Service.DisposeAsync();
                _service = null;
                return [];
            case Write:
                await Service.WriteAsync(numbers[0], numbers[1]);
                return [];
            case Pace:
                Service.Load.PerSecond = numbers[0];
                return [];
            case Take:
                return Service.Load.Take();
            case Look:
                var standing = await Service.LookAsync(numbers[0]);
                return [standing.IsStill ? 1 : 0, standing.Groups, standing.StateBytes];
            default:
                throw Worker.NoOrder(order);
        }
    }
}
