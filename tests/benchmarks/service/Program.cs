using RaftApp;

// With --clients the process measures three nodes. Otherwise it is one node, for tests/faults/run --service.
var settings = new ConfigurationBuilder().AddCommandLine(args).Build();
if (settings["clients"] is not null)
{
    await Bench.RunAsync(settings);
    return;
}

var node = new Node(settings["node"]!, settings["members"]!.Split(','), settings["data"]!, settings["certs"]!);
await using var app = node.Build(settings["http"]!, groups: [Node.Store, "audit", "stock"], LogLevel.Information);
await app.StartAsync();
Console.WriteLine($"{node.Id} listens on {settings["http"]}");
await app.WaitForShutdownAsync();
