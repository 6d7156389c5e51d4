using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Xunit;

namespace Raft.Aspire.Tests;

/// <summary>A project that calls <c>UseRaft</c>, as three nodes.</summary>
public sealed class ServiceTests : IDisposable
{
    private readonly AppHost _host = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public void Dispose()
    {
        _http.Dispose();
        _host.Dispose();
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task Three_nodes_share_an_actor_survive_a_stopped_node_and_keep_it_for_the_next_run()
    {
        await RunAsync(async (app, nodes) =>
        {
            Assert.Equal(["1", "2", "3"], [await AddAsync(nodes[0]), await AddAsync(nodes[1]), await AddAsync(nodes[2])]);

            await app.ResourceCommands.ExecuteCommandAsync("shop-n1", KnownResourceCommands.StopCommand, _host.Deadline);
            await app.ResourceNotifications.WaitForResourceAsync("shop-n1", KnownResourceStates.TerminalStates, _host.Deadline);

            Assert.Equal("4", await AddAsync(nodes[1]));
        });

        await RunAsync(async (_, nodes) => Assert.Equal("5", await AddAsync(nodes[0])));
    }

    [Fact]
    public void No_node_takes_the_port_that_its_project_names()
    {
        var builder = _host.CreateBuilder();

        builder.AddRaftService("shop", node => builder.AddExecutable(node, "shop", ".").WithHttpEndpoint(port: 5001));

        var nodes = builder.Resources.OfType<ExecutableResource>().ToArray();
        Assert.Equal(["shop-n1", "shop-n2", "shop-n3"], nodes.Select(node => node.Name));
        Assert.All(nodes.SelectMany(node => node.Annotations.OfType<EndpointAnnotation>()), one => Assert.Null(one.Port));
    }

    [Fact]
    public void A_published_application_asks_for_an_address_and_has_no_nodes()
    {
        var builder = _host.CreateBuilder("--operation", "publish");

        builder.AddRaftService("shop", node => builder.AddExecutable(node, "shop", "."));

        Assert.Empty(builder.Resources.OfType<ExecutableResource>());
        Assert.Equal("shop-url", Assert.Single(builder.Resources.OfType<ParameterResource>()).Name);
    }

    private async Task<string> AddAsync(Uri node)
    {
        using var response = await _http.PostAsync(new Uri(node, "apples"), content: null, _host.Deadline);
        return await response.Content.ReadAsStringAsync(_host.Deadline);
    }

    /// <summary>Runs a test with the addresses that Aspire gave to a process that waited for the service.</summary>
    private async Task RunAsync(Func<DistributedApplication, Uri[], Task> test)
    {
        static Uri[] NodesOf(ResourceEvent e) =>
        [
            .. from variable in e.Snapshot.EnvironmentVariables
               where variable.Name.StartsWith("services__shop__http__", StringComparison.Ordinal) && variable.Value?.Length > 0
               orderby variable.Name
               select new Uri(variable.Value!),
        ];

        var builder = _host.CreateBuilder();
        Samples.AddService(builder, AppHost.CounterProject, builder.AddExecutable("web", "dotnet", ".", "--list-runtimes"));
        await using var app = builder.Build();
        try
        {
            await app.StartAsync(_host.Deadline);
            var web = await app.ResourceNotifications.WaitForResourceAsync("web", e => NodesOf(e).Length == 3, _host.Deadline);
            foreach (var node in new[] { "shop-n1", "shop-n2", "shop-n3" })
                await app.ResourceNotifications.WaitForResourceHealthyAsync(node, _host.Deadline);
            await test(app, NodesOf(web));
        }
        finally
        {
            await app.StopAsync();
        }
    }
}
