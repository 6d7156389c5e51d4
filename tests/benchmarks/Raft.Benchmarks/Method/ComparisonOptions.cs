using System.CommandLine;
using Raft.Host.Commands.Shared;

namespace Raft.Benchmarks.Method;

/// <summary>What the command line says about the method of a comparison.</summary>
/// <param name="Rounds">The number of times that each warm cluster runs each load.</param>
/// <param name="RoundTime">How long it runs a load each time.</param>
/// <param name="ColdRounds">The number of times that each cluster is started and measured at once.</param>
/// <param name="ColdTime">How long it is measured then, with all loads together.</param>
/// <param name="WarmupLimit">When the warm-up of a cluster ends although the JIT compiler is busy.</param>
/// <param name="Data">Folder for the data of the clusters.</param>
internal sealed record ComparisonOptions(
    int Rounds, TimeSpan RoundTime, int ColdRounds, TimeSpan ColdTime, TimeSpan WarmupLimit, string Data)
{
    private const int MaxClients = 10_000;

    /// <summary>Creates the option for the numbers of clients.</summary>
    public static Option<int[]> Clients(params int[] standard) =>
        NumbersOption.Create("--clients", "Numbers of clients", MaxClients, standard);

    /// <summary>Adds the options to a command.</summary>
    /// <param name="command">The command.</param>
    /// <param name="run">Runs the command.</param>
    /// <param name="coldRounds">The default of <see cref="ColdRounds"/>.</param>
    /// <param name="warmupSeconds">The default of <see cref="WarmupLimit"/>.</param>
    /// <param name="parent">Where the data is by default.</param>
    /// <param name="warmRounds">The default of <see cref="Rounds"/>.</param>
    /// <param name="roundSeconds">The default of <see cref="RoundTime"/>.</param>
    public static Command AddTo(
        Command command,
        Func<ComparisonOptions, ParseResult, CancellationToken, Task> run,
        int coldRounds = 1,
        int warmupSeconds = 30,
        string parent = "",
        int warmRounds = 5,
        int roundSeconds = 1)
    {
        var rounds = NumberOption.Create("--rounds", "How often each warm system runs each load, in turn.", warmRounds, 1, 1000);
        var seconds = NumberOption.Create("--seconds", "The length of a warm round in seconds.", roundSeconds, 1, 3600);
        var cold = NumberOption.Create("--cold", "How often each system is measured just after a start.", coldRounds, 0, 1000);
        var coldSeconds = NumberOption.Create("--cold-seconds", "How long it is measured then.", 10, 1, 3600);
        var warmup = NumberOption.Create(
            "--warmup", "The seconds after which a warm-up ends although the JIT compiler is busy.", warmupSeconds, 1, 3600);
        var data = DataFolder.Option(parent);
        foreach (var option in (Option[])[rounds, seconds, cold, coldSeconds, warmup, data]) command.Options.Add(option);
        command.SetAction((parsed, cancellationToken) =>
        {
            var options = new ComparisonOptions(
                parsed.GetValue(rounds),
                TimeSpan.FromSeconds(parsed.GetValue(seconds)),
                parsed.GetValue(cold),
                TimeSpan.FromSeconds(parsed.GetValue(coldSeconds)),
                TimeSpan.FromSeconds(parsed.GetValue(warmup)),
                parsed.GetValue(data)!);
            return DataFolder.RunAsync(options.Data, () => run(options, parsed, cancellationToken), cancellationToken);
        });
        return command;
    }
}
