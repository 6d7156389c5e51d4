using Akka.Actor;
using Akka.Actor.Setup;

namespace Raft.Actors.Persistence.Plugins;

/// <summary>What the final configuration doesn't say about the plugins that the actors have used before.</summary>
/// <param name="snapshotStore">The store that would be the default without that of Raft.</param>
/// <param name="ignores">The option <c>IgnoreFormerEvents</c>.</param>
internal sealed class FormerPlugins(string snapshotStore, Func<string, bool> ignores) : Setup
{
    public const string LocalStore = "akka.persistence.snapshot-store.local";

    public string SnapshotStore => snapshotStore;

    public static FormerPlugins Of(ActorSystem system) =>
        system.Settings.Setup.Get<FormerPlugins>().GetOrElse(new(LocalStore, _ => false));

    public bool Ignores(string persistenceId) => ignores(persistenceId);
}
