using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Hosting;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Hosting;

/// <summary>What the operator of a service sees of an effect that can't be delivered.</summary>
public sealed class FailedEffectsTests
{
    [Fact]
    public async Task An_effect_that_keeps_failing_degrades_the_health_check_until_it_is_dropped()
    {
        var port = TestHost.FreePort();
        using var host = TestHost.Build(akka => akka.WithRaft<TextMachine>("mail", options =>
        {
            TestHost.OneNode(options, port);
            (options.EffectRetryInterval, options.CheckQuorum) = (TimeSpan.FromMilliseconds(1), false);
        }));
        await host.StartAsync();
        var groups = host.Services.GetRequiredService<RaftGroups>();
        var (group, attempts) = (groups.GetGroup(), 0);
        var fourth = new TaskCompletionSource<Guid>(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = group.DeliverEffectsAsync(
            (effect, _) =>
            {
                if (++attempts == 4) fourth.SetResult(effect.Id);
                throw new InvalidOperationException("Nobody reads mail.");
            },
            CancellationToken.None);
        await groups.GetClient().ProposeAsync(TextMachine.Bytes("emit mail")).WaitAsync(TestHost.Patience);
        var id = await fourth.Task.WaitAsync(TestHost.Patience);

        Assert.Equal(id, Assert.Single(await group.GetFailedEffectsAsync(TestHost.Patience)).Effect.Id);
        var stuck = (await TestHost.HealthOf(host, "raft.mail.ready")).Values.Single();
        Assert.Equal(HealthStatus.Degraded, stuck.Status);
        Assert.Matches($"^n1 could not deliver effect {id} in .* attempts: Nobody reads mail.$", stuck.Description);

        Assert.True(await group.DropEffectAsync(id, TestHost.Patience));
        Assert.Equal(HealthStatus.Healthy, (await TestHost.HealthOf(host, "raft.mail.ready")).Values.Single().Status);
        await host.StopAsync();
    }
}
