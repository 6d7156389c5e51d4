using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Remote;
using RaftApp;

// With --NodeId n1 the process is one node, as in production. Without, it runs all nodes.
var options = new WebApplicationOptions { Args = args, ContentRootPath = AppContext.BaseDirectory };
try
{
    var configuration = WebApplication.CreateBuilder(options).Configuration;
    var nodes = NodeSettings.OfThisProcess(configuration);
    if (configuration["IssueTo"] is { } folder)
    {
        foreach (var node in nodes)
            RaftCertificates.Issue(node.Certs, NodeSettings.SystemName, node.Id, Path.Combine(folder, node.Id));
        Console.WriteLine($"Each node has a new certificate in {folder}.");
        return 0;
    }

    var apps = nodes.Select(node => Node.Build(WebApplication.CreateBuilder(options), node)).ToArray();

    // If a folder can't be used, this throws one sentence; StartAsync would log it with its stack first.
    foreach (var app in apps) app.Services.GetRequiredService<ActorSystem>();
    await Task.WhenAll(apps.Select(app => app.StartAsync()));
    foreach (var node in nodes) Console.WriteLine($"{node.Id} listens on {node.Http}, its dashboard is at /raft/");
    await Task.WhenAll(apps.Select(app => app.WaitForShutdownAsync()));
    return 0;
}
catch (RaftConfigurationException e)
{
    Console.Error.WriteLine(e.Message);
    return 2;
}
