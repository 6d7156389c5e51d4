using Akka.Actor;
using Akka.Actor.Setup;

namespace Raft.Actors.Configuration;

/// <summary>Tells a developer how to give up all data, when a node waits for members that are no longer wanted.</summary>
/// <param name="advice">Returns a sentence; null if it knows no way.</param>
internal sealed class FreshStart(Func<string?> advice) : Setup
{
    public string? Advice => advice();

    /// <returns>Null unless the service is being developed.</returns>
    public static FreshStart? Of(ActorSystem system) => system.Settings.Setup.Get<FreshStart>().GetOrElse(null!);
}
