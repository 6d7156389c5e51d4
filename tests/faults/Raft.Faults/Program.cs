using System.CommandLine;
using Raft.Faults.Actors;
using Raft.Faults.Faults;
using Raft.Faults.Leases;
using Raft.Faults.Network;
using Raft.Faults.Report;
using Raft.Faults.Rounds;
using Raft.Host.Commands.Shared;

if (args is [LeasedService.Command, var settings]) return await LeasedService.RunAsync(settings);

var rounds = NumberOption.Create("--rounds", "How often each fault strikes.", 20, 1, 1000);
var only = new Option<string?>("--only") { Description = "Faults to try, separated by commas. Without it: all." };
var json = new Option<string?>("--json") { Description = "A file for the figures, as JSON." };
var longer = new Option<bool>("--long") { Description = "Also a partition of a minute." };
var actors = new Option<bool>("--actors") { Description = "Strike a bank of replicated actors instead of raft nodes." };
var lease = new Option<bool>("--lease") { Description = "Partition an Akka cluster that uses the Raft lease." };
var service = new Option<string?>("--service") { Description = "The program of a service to strike instead of raft nodes." };
var seed = NumberOption.Create("--seed", "What the choices are made from.", Random.Shared.Next(1_000_000), 0, 1_000_000);
var network = new Option<string>("--network") { Description = "What the names of the namespaces begin with.", Required = true };
var data = new Option<string>("--data")
{
    Description = "Folder for journals and logs.",
    Required = true,
    CustomParser = result => Path.GetFullPath(result.Tokens[0].Value),
};
only.Validators.Add(result =>
{
    try
    {
        if (result.GetValue(lease)) LeaseFaults.Choose(result.GetValue(only));
        else FaultList.Choose(result.GetValue(only), withLong: true);
    }
    catch (ArgumentException e)
    {
        result.AddError(e.Message);
    }
});

var command = new RootCommand("Strikes a cluster of real processes with faults, and checks what its clients saw.")
{
    rounds, only, json, longer, actors, lease, service, seed, network, data,
};
command.SetAction(async (parsed, cancellationToken) =>
{
    using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, ConnectTimeout = TimeSpan.FromSeconds(1) })
    {
        Timeout = TimeSpan.FromSeconds(2),
    };
    if (parsed.GetValue(actors))
        return await new BankFaults(new FaultNetwork(parsed.GetValue(network)!), http, parsed.GetValue(data)!)
            .RunAsync(parsed.GetValue(rounds), cancellationToken) ? 0 : 1;
    if (parsed.GetValue(lease))
        return await new LeaseFaults(new FaultNetwork(parsed.GetValue(network)!), http, parsed.GetValue(data)!)
            .RunAsync(parsed.GetValue(only), parsed.GetValue(rounds), cancellationToken) ? 0 : 1;
    await Console.Error.WriteLineAsync($"seed {parsed.GetValue(seed)}, data in {parsed.GetValue(data)}", CancellationToken.None);
    var run = new RowRun(
        new FaultNetwork(parsed.GetValue(network)!), http, parsed.GetValue(data)!, parsed.GetValue(seed),
        parsed.GetValue(service));
    var rows = new List<Row>();
    foreach (var fault in FaultList.Choose(parsed.GetValue(only), parsed.GetValue(longer)))
    {
        if (cancellationToken.IsCancellationRequested) break;
        rows.Add(await run.RunAsync(fault, parsed.GetValue(rounds), cancellationToken));
    }

    var report = new FaultReport(rows);
    report.WriteText(Console.Out);
    if (parsed.GetValue(json) is { } file) await File.WriteAllTextAsync(file, report.ToJson(), CancellationToken.None);
    return rows.All(row => row.IsSound) ? 0 : 1;
});
return await command.Parse(args).InvokeAsync(new InvocationConfiguration
{
    ProcessTerminationTimeout = TimeSpan.FromSeconds(30),
});
