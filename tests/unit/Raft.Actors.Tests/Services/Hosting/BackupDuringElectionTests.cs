using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Hosting;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Hosting;

public sealed class BackupDuringElectionTests
{
    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_backup_of_all_groups_waits_for_their_leaders()
    {
        var port = RaftProcess.FreePorts(2);
        using var first = Build("n1", port);
        using var second = Build("n2", port);
        await Task.WhenAll(first.StartAsync(), second.StartAsync());

        var backup = await first.Services.GetRequiredService<RaftGroups>().OpenBackupAsync();

        Assert.Equal(["carts", "stock"], backup.Groups.Select(group => group.Value).Order());
        await Task.WhenAll(first.StopAsync(), second.StopAsync());
    }

    private static IHost Build(string node, int port) => TestHost.Build(akka =>
    {
        foreach (var name in (string[])["carts", "stock"])
        {
            akka.WithRaft(name, options =>
            {
                (options.NodeId, options.Members) = (node, [$"n1=127.0.0.1:{port}", $"n2=127.0.0.1:{port + 1}"]);
                (options.StateMachine, options.AllowInMemoryJournal) = (() => new TextMachine(), true);
                options.BootstrapDelay = TimeSpan.FromSeconds(1);
            });
        }
    });
}
