using Akka.Actor;
using Akka.Actor.Setup;
using Raft.Actors.Membership;

namespace Raft.Actors.Groups;

/// <summary>Tells the groups of an ActorSystem that it joins the Akka cluster of processes that it looks up.</summary>
/// <param name="recall">Tells a directory where the nodes were last seen, in an earlier run.</param>
internal sealed class DiscoverySetup(Action<ActorSystem, NodeDirectory> recall) : Setup
{
    /// <summary>Prepares the directory of a system, if the system has this setup.</summary>
    public static void Apply(ActorSystem system, NodeDirectory directory)
    {
        if (system.Settings.Setup.Get<DiscoverySetup>() is not { HasValue: true } setup) return;
        directory.Discovery = Discovery.AskingSeeds;
        setup.Value.Recall(system, directory);
    }

    private void Recall(ActorSystem system, NodeDirectory directory) => recall(system, directory);
}
