using System.Diagnostics;
using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Raft.Actors.Hosting;
using Raft.Simulation;
using Raft.Simulation.Faults;
using Xunit;

namespace Raft.Compatibility.Tests;

/// <summary>The examples of release f196415, from the copies in the folder of that name.</summary>
public sealed class ExampleTests
{
    [Fact]
    public async Task Seats_books_a_seat_once_and_reports_its_node()
    {
        using var data = new TempFolder();
        using var watch = new HostWatch(data.Path);
        string[] arguments =
        [
            "--node=n1", $"--Data={data.Path}", "--Nodes:n1:Http=http://127.0.0.1:0",
            $"--Nodes:n1:Raft=127.0.0.1:{RaftProcess.FreePorts(1)}", "--Logging:LogLevel:Default=None",
        ];
        var main = Task.Factory.StartNew(
            () => typeof(ExampleTests).Assembly.EntryPoint!.Invoke(null, [arguments]), TaskCreationOptions.LongRunning);
        Assert.Same(watch.Started, await Task.WhenAny(watch.Started, main));
        var services = (await watch.Started).Services;
        try
        {
            var server = services.GetRequiredService<IServer>();
            var url = server.Features.Get<IServerAddressesFeature>()!.Addresses;
            using var http = new HttpClient { BaseAddress = new Uri(url.Single()) };
            await AwaitLeaderAsync(services.GetRequiredService<IRaftGroup>());
            await BookAsync(http);
        }
        finally
        {
            services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
            Assert.Equal(0, await main);
        }
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public void The_bank_keeps_its_money_under_all_faults()
    {
        var bank = new SimulationOptions { Faults = FaultOptions.All, Workload = () => new Transfers() };

        var report = new Simulator(bank).Run(new SeedRange(1, 1), cancellation: CancellationToken.None);

        Assert.Empty(report.Failures);
        Assert.True(report.Committed > 0);
    }

    private static async Task AwaitLeaderAsync(IRaftGroup group)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        await foreach (var _ in group.Feed.WatchAsync(patience.Token))
        {
            if (group.Feed.Now.Nodes.Any(node => node.Status is { LastApplied.Value: > 0 })) return;
        }
    }

    private static async Task BookAsync(HttpClient http)
    {
        var booking = new { customer = "ada", seats = (int[])[2] };
        using var opened = await http.PutAsJsonAsync("/shows/hamlet", new { seats = 3 });
        using var booked = await http.PostAsJsonAsync("/shows/hamlet/bookings", booking);
        using var again = await http.PostAsJsonAsync("/shows/hamlet/bookings", booking);
        var show = await http.GetFromJsonAsync<JsonElement>("/shows/hamlet");
        var node = await http.GetFromJsonAsync<JsonElement>("/node");

        Assert.Equal(
            (HttpStatusCode.OK, HttpStatusCode.Created, HttpStatusCode.Conflict),
            (opened.StatusCode, booked.StatusCode, again.StatusCode));
        Assert.Equal("[1,3]", show.GetProperty("free").GetRawText());
        Assert.True(show.GetProperty("bookings")[0].GetProperty("id").GetInt64() > 1, "The id is the command's log index.");
        Assert.Equal("Leader", node.GetProperty("role").GetString());
    }

    /// <summary>Gets hold of the host that an unchanged entry point builds, the one with this data folder.</summary>
    private sealed class HostWatch : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>, IDisposable
    {
        private readonly TaskCompletionSource<IHost> _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly string _data;
        private readonly IDisposable _subscription;

        public HostWatch(string data)
        {
            _data = data;
            _subscription = DiagnosticListener.AllListeners.Subscribe(this);
        }

        public Task<IHost> Started => _started.Task;

        public void OnNext(DiagnosticListener value)
        {
            if (value.Name == "Microsoft.Extensions.Hosting") value.Subscribe(this);
        }

        public void OnNext(KeyValuePair<string, object?> value)
        {
            if (value.Value is not IHost host || host.Services.GetRequiredService<IConfiguration>()["Data"] != _data) return;
            host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted
                .Register(() => _started.SetResult(host));
        }

        public void OnCompleted()
        {
        }

        public void OnError(Exception error) => _started.TrySetException(error);

        public void Dispose() => _subscription.Dispose();
    }
}
