using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Tests.Fixtures;
using Raft.ReplicatedActors.Tests.Mail;
using Xunit;

namespace Raft.ReplicatedActors.Tests;

/// <summary>A service with replicated actors, on one node with a journal in memory.</summary>
public sealed class ServiceTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly TaskCompletionSource<Receipt> _receipt = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IHost _host = null!;

    public async Task InitializeAsync()
    {
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Services.AddHealthChecks();
        builder.Services.AddReplicatedActors();
        builder.Services.AddSingleton(new Desk { Failing = { "300" } });
        builder.Services.AddAkka("bank", akka => akka
            .AddHocon(
                """
                akka { loglevel = OFF, stdout-loglevel = OFF }
                raft { election-timeout-min = 200ms, election-timeout-max = 400ms, heartbeat-interval = 40ms }
                raft.client.request-timeout = 25s
                """,
                HoconAddMode.Append)
            .WithReplicatedActors("accounts", actors =>
            {
                actors.Groups = 3;
                actors.Add<Account>().Deliver<Receipt>(_ => (receipt, _, _) =>
                {
                    _receipt.TrySetResult(receipt);
                    return Task.CompletedTask;
                });
                var twice = new RetryPolicy { MaxAttempts = 2, FirstDelay = TimeSpan.FromMilliseconds(20), Parks = false };
                actors.Add<Clerk>().Retry<Clerk>(twice);
                var port = RaftProcess.FreePorts(1);
                actors.Raft = raft =>
                {
                    raft.NodeId = "n1";
                    raft.Members = [$"n1=127.0.0.1:{port}"];
                    raft.AllowInMemoryJournal = true;
                };
            }));
        _host = builder.Build();
        await _host.StartAsync();
    }

    public async Task DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task More_messages_than_can_be_under_way_arrive_in_order_although_one_of_them_fails()
    {
        var actors = _host.Services.GetRequiredService<IActorClient>();
        var texts = Enumerable.Range(0, 600).Select(i => $"{i}").ToArray();

        await actors.Get<Clerk>("ann").TellAsync(new Send("bob", texts)).WaitAsync(Patience);

        using var limit = new CancellationTokenSource(Patience);
        List<string> notes = [];
        while (!notes.Contains(texts[^1]))
            notes = await actors.Get<Clerk>("bob").AskAsync(new GetNotes(), cancellationToken: limit.Token);
        Assert.Equal(texts.Where(text => text != "300"), notes);
    }

    [Fact]
    public async Task Actors_of_several_groups_send_each_other_money_and_receipts_leave_the_service()
    {
        var actors = _host.Services.GetRequiredService<IActorClient>();
        var names = Enumerable.Range(0, 6).Select(i => $"account {i}").ToArray();
        await actors.Get<Account>(names[0]).AskAsync(new Deposit(1000)).WaitAsync(Patience);
        Assert.Equal(new Receipt(names[0], 1000), await _receipt.Task.WaitAsync(Patience));

        using var limit = new CancellationTokenSource(Patience);
        foreach (var (from, to) in names.Zip(names.Skip(1)))
        {
            await actors.Get<Account>(from).AskAsync(new Transfer(to, 1000)).WaitAsync(Patience);
            while (await actors.Get<Account>(to).AskAsync(new GetBalance()).WaitAsync(Patience) == 0)
                limit.Token.ThrowIfCancellationRequested();
        }

        Assert.Equal(1000, await actors.Get<Account>(names[^1]).AskAsync(new GetBalance()));
    }
}
