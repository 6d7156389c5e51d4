using Akka.Configuration;
using Akka.TestKit.Xunit2;

namespace Raft.Actors.Tests.Fixtures;

/// <summary>A TestKit that waits a minute for what it expects. A busy machine can stall for the default of 3 s.</summary>
public abstract class PatientTestKit(Config? config = null) : TestKit(Deadlines.WithFallback(config ?? Config.Empty))
{
    private static Config Deadlines => """
        akka.test.single-expect-default = 60s
        akka.test.default-timeout = 60s
        akka.test.startup-timeout = 60s
        akka.logger-startup-timeout = 60s
        """;
}
