using Akka.Actor;
using Akka.Configuration;
using Akka.TestKit;
using Akka.TestKit.Xunit2;

namespace Raft.Actors.Tests.Fixtures;

/// <summary>A TestKit that waits a minute for what it expects. A busy machine can stall for the default of 3 s.</summary>
public abstract class PatientTestKit(Config? config = null) : TestKit(Start(config ?? Config.Empty))
{
    private static ActorSystem Start(Config config)
    {
        var system = ActorSystem.Create("test", "akka.logger-startup-timeout = 60s" + config.WithFallback(DefaultConfig));
        system.RegisterExtension(new Deadlines());
        return system;
    }

    /// <summary>
    /// Takes the place of the TestKit's settings. If the system's configuration differed from the TestKit's defaults, each probe
    /// would merge the two again and create all serializers anew.
    /// </summary>
    private sealed class Deadlines : ExtensionIdProvider<TestKitSettings>
    {
        private static readonly TestKitSettings Settings = new(
            "akka.test { single-expect-default = 60s, default-timeout = 60s, startup-timeout = 60s }" + DefaultConfig);

        public override TestKitSettings CreateExtension(ExtendedActorSystem system) => Settings;
    }
}
