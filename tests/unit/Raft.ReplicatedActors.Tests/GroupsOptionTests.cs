using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Hosting;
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

    /// <summary>This journal does not say which groups it has, so the first group's data must.</summary>
    [Theory]
    [InlineData(null, 1)]
    [InlineData(4, 4)]
    public async Task Without_the_option_a_new_service_has_one_group_and_an_earlier_one_keeps_its_four(int? began, int groups)
    {
        var name = $"{Guid.NewGuid():N}";
        foreach (var (option, balance) in new[] { (began, 5), (null, 10) })
        {
            using var host = Build(name, option);
            await host.StartAsync();
            var actors = host.Services.GetRequiredService<IActorClient>();

            for (var i = 0; i < 8; i++)
                Assert.Equal(balance, await actors.Get<Account>($"ann {i}").AskAsync(new Deposit(5)).WaitAsync(Patience));
            Assert.Equal(groups, RaftGroups.Get(host.Services.GetRequiredService<ActorSystem>()).Names.Count);
            await host.StopAsync();
        }
    }

    [Fact]
    public void A_program_whose_MaxGroups_equals_Groups_has_exactly_that_many() => Assert.Equal(
        (true, false),
        (new ReplicatedActorsOptions().IsGroupsUnset, new ReplicatedActorsOptions { MaxGroups = 4 }.IsGroupsUnset));

    private static IHost Build(string name, int? groups)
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
                actors.Add<Account>();
                if (groups is { } set) actors.Groups = set;
                var port = RaftProcess.FreePorts(1);
                actors.Raft = raft => (raft.NodeId, raft.Members) = ("n1", [$"n1=127.0.0.1:{port}"]);
            }));
        return builder.Build();
    }
}
