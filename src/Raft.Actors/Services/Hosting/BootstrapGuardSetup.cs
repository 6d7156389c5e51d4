using Akka.Actor;
using Akka.Actor.Setup;

namespace Raft.Actors.Hosting;

/// <summary>Keeps all nodes of an ActorSystem from planning a cluster by <c>raft.bootstrap-expect</c>.</summary>
/// <param name="why">The reason, as a clause.</param>
internal sealed class BootstrapGuardSetup(string why) : Setup
{
    private string Why => why;

    /// <summary>Returns the reason; null if the system has no guard.</summary>
    public static string? WhyOf(ActorSystem system) =>
        system.Settings.Setup.Get<BootstrapGuardSetup>() is { HasValue: true } setup ? setup.Value.Why : null;
}
