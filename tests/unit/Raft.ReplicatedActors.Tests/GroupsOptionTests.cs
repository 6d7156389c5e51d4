using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests;

/// <summary>A service of one node whose journal outlives its process, and whose option <c>Groups</c> changes.</summary>
public sealed class GroupsOptionTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task A_process_with_another_number_of_groups_than_its_data_does_not_start(int groups)
    {
        var name = $"{Guid.NewGuid():N}";
        using (var first = Build(name, groups: 2))
        {
            await first.StartAsync();
            var actors = first.Services.GetRequiredService<IActorClient>();

            // Each group learns the number from its first command.
            for (var i = 0; i < 8; i++) await actors.Get<Account>($"ann {i}").AskAsync(new Deposit(5)).WaitAsync(Patience);
            await first.StopAsync();
        }

        using var second = Build(name, groups);
        var refused = await Assert.ThrowsAsync<ActorDefinitionException>(() => second.StartAsync());

        Assert.Contains("set Groups to 2", refused.Message, StringComparison.Ordinal);
    }

    private static IHost Build(string name, int groups)
    {
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Services.AddHealthChecks();
        builder.Services.AddReplicatedActors();
        builder.Services.AddAkka("bank", akka => akka
            .AddHocon(
                """
                akka { loglevel = OFF, stdout-loglevel = OFF }
                akka.persistence.journal {
                  plugin = akka.persistence.journal.shared
                  shared.class = "Akka.Persistence.Journal.SharedMemoryJournal, Akka.Persistence"
                }
                raft { election-timeout-min = 100ms, election-timeout-max = 200ms, heartbeat-interval = 20ms }
                raft { check-quorum = off, client.request-timeout = 30s }
                """,
                HoconAddMode.Prepend)
            .WithReplicatedActors(name, actors =>
            {
                actors.Add<Account>().Groups = groups;
                var port = RaftProcess.FreePorts(1);
                actors.Raft = raft => (raft.NodeId, raft.Members) = ("n1", [$"n1=127.0.0.1:{port}"]);
            }));
        return builder.Build();
    }
}
