using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Remote;
using RaftApp;

// With --NodeId n1 or --Discovery NAME the process is one node, as in production. Without, it runs all nodes.
var options = new WebApplicationOptions { Args = args, ContentRootPath = AppContext.BaseDirectory };
try
{
    var configuration = WebApplication.CreateBuilder(options).Configuration;
    var nodes = NodeSettings.OfThisProcess(configuration);
    if (configuration["IssueTo"] is { } folder)
    {
        // Replicas learn their names only when they start, so they share one folder with the certificates of all.
        var ids = nodes[0].Discovery is null ? nodes.Select(node => node.Id!) : Enumerable.Range(1, 64).Select(n => $"n{n}");
        foreach (var id in ids)
            RaftCertificates.Issue(
                nodes[0].Certs, NodeSettings.SystemName, id, nodes[0].Discovery is null ? Path.Combine(folder, id) : folder);
        Console.WriteLine($"Each node has a new certificate in {folder}.");
        return 0;
    }

    var apps = nodes.Select(node => Node.Build(WebApplication.CreateBuilder(options), node)).ToArray();

    // If a folder can't be used, this throws one sentence; StartAsync would log it with its stack first.
    foreach (var app in apps) app.Services.GetRequiredService<ActorSystem>();
    await Task.WhenAll(apps.Select(app => app.StartAsync()));
    foreach (var node in nodes)
        Console.WriteLine($"{node.Id ?? "This replica"} listens on {node.Http}, its dashboard is at /raft/");
    await Task.WhenAll(apps.Select(app => app.WaitForShutdownAsync()));
    return Environment.ExitCode;
}
catch (RaftConfigurationException e)
{
    Console.Error.WriteLine(e.Message);
    return 2;
}
