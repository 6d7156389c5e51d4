using Xunit;

namespace Raft.Actors.Tests.Fixtures;

public sealed class PatientTestKitTests : PatientTestKit
{
    [Fact]
    public void A_probe_waits_a_minute_and_does_not_rebuild_the_configuration()
    {
        var config = Sys.Settings.Config;

        var probe = CreateTestProbe();

        Assert.Equal(TimeSpan.FromMinutes(1), probe.RemainingOrDefault);
        Assert.Same(config, Sys.Settings.Config);
    }
}
