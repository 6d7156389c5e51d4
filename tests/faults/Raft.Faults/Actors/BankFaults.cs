using System.Globalization;
using Raft.Faults.Network;

namespace Raft.Faults.Actors;

/// <summary>The fault table with replicated actors as the load: accounts whose money must neither vanish nor multiply.</summary>
/// <param name="network">The network of the nodes.</param>
/// <param name="http">Sends the customers' requests.</param>
/// <param name="folder">Folder of the journals and logs.</param>
internal sealed class BankFaults(FaultNetwork network, HttpClient http, string folder)
{
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(4);

    private static readonly (string Name, Func<BankProcesses, int, Task> Strike)[] Table =
    [
        ("sigkill-one", KillOneAsync),
        ("sigkill-all", KillAllAsync),
        ("pause-one", PauseOneAsync),
        ("partition-one", CutOffOneAsync),
    ];

    /// <summary>Runs all faults, and prints a line for each.</summary>
    /// <returns>Whether no money was lost or made.</returns>
    public async Task<bool> RunAsync(int rounds, CancellationToken cancellationToken)
    {
        await using var bank = new BankProcesses(network, folder);
        for (var node = 0; node < BankProcesses.Count; node++) bank.Start(node);
        var isSound = true;
        Console.WriteLine(Machine.Description);
        Console.WriteLine("fault           rounds  transfers  wrong balances  longest outage ms");
        var customers = new Customers(http);
        await customers.OpenAsync();
        foreach (var (name, strike) in Table)
        {
            customers.BeginRow();
            var problems = new List<string>();
            for (var round = 0; round < rounds; round++)
            {
                cancellationToken.ThrowIfCancellationRequested();
                using var end = new CancellationTokenSource();
                var moving = customers.RunAsync(end.Token);
                await Task.Delay(Calm, cancellationToken);
                await strike(bank, round % BankProcesses.Count);
                await Task.Delay(Calm, cancellationToken);
                await end.CancelAsync();
                await moving;
                problems.AddRange(await customers.CheckAsync());
            }

            var (transfers, outage) = (customers.Transfers, customers.Outage.TotalMilliseconds);
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{name,-15} {rounds,6} {transfers,10:#,0} {problems.Count,15} {outage,18:#,0}"));
            foreach (var problem in problems) Console.WriteLine(problem);
            isSound &= problems.Count == 0;
        }

        return isSound;
    }

    private static async Task KillOneAsync(BankProcesses bank, int node)
    {
        await bank.KillAsync(node);
        await Task.Delay(Duration);
        bank.Start(node);
    }

    private static async Task KillAllAsync(BankProcesses bank, int node)
    {
        await bank.DisposeAsync();
        for (var i = 0; i < BankProcesses.Count; i++) bank.Start(i);
    }

    private static async Task PauseOneAsync(BankProcesses bank, int node)
    {
        await bank.SignalAsync(node, "STOP");
        await Task.Delay(Duration);
        await bank.SignalAsync(node, "CONT");
    }

    /// <summary>The other processes don't reach it, and the customers do.</summary>
    private static async Task CutOffOneAsync(BankProcesses bank, int node)
    {
        var others = Enumerable.Range(0, BankProcesses.Count).Where(other => other != node);
        await bank.Network.AddAsync(FaultNetwork.Drop, FaultNetwork.Between([node], others));
        await Task.Delay(Duration);
        await bank.Network.HealAsync(BankProcesses.Count);
    }
}
