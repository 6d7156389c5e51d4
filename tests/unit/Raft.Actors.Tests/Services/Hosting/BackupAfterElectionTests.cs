using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Delivery;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Hosting;

/// <summary>A backup of all groups, of which one may have had a leader whose handlers called others.</summary>
public sealed class BackupAfterElectionTests
{
    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task Without_check_quorum_it_is_refused() => Assert.Equal(
        "Group carts: raft.check-quorum is off, and a former leader may still run handlers, so a backup could have only a part "
        + "of a call between actors.",
        await RefusalAsync(checksQuorum: false));

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task If_it_would_have_to_wait_for_long_it_says_when_to_try_again() => Assert.Matches(
        @"^Group carts: its leader is new, .* Try again in [4-7]\d\d s\.$", await RefusalAsync(checksQuorum: true));

    private static async Task<string> RefusalAsync(bool checksQuorum)
    {
        var port = TestHost.FreePort();
        using var host = TestHost.Build(akka =>
        {
            foreach (var name in (string[])["carts", "stock"])
            {
                akka.WithRaft(name, options =>
                {
                    TestHost.OneNode(options, port);
                    (options.StateMachine, options.CheckQuorum) = (() => new TextMachine(), checksQuorum);
                    options.Client.RequestTimeout = TimeSpan.FromMinutes(10);
                    (options.SessionTimeout, options.ElectionTimeoutMax) = (TimeSpan.FromHours(1), TestHost.Patience);
                });
            }
        });
        await host.StartAsync();
        var groups = host.Services.GetRequiredService<RaftGroups>();
        await Task.WhenAll(groups.Names.Select(name => groups.GetClient(name).ProposeAsync(TextMachine.Bytes("a"))))
            .WaitAsync(TestHost.Patience);
        var calls = new HeldCalls { MayHavePredecessor = true };
        _ = groups.GetGroup("carts").DeliverAsync(new DeliverEffects((_, _) => Task.CompletedTask, calls), default);
        var taking = new ServiceBackupTaking(groups, node: null, isStale: false) { DrainTime = TestHost.Patience };

        var refusal = await Assert.ThrowsAsync<SnapshotRefusedException>(() => taking.OpenAsync(default));

        await host.StopAsync();
        return refusal.Message;
    }
}
