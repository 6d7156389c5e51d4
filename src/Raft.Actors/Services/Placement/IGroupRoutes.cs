using Akka.Actor;
using Raft.Actors.Catalog;
using Raft.Actors.Clients;

namespace Raft.Actors.Placement;

/// <summary>What a <see cref="Redirector"/> needs of <see cref="GroupRoutes"/>, which a simulated process can't use.</summary>
internal interface IGroupRoutes
{
    CatalogEntry? Find(string name);

    IRaftClient ClientOf(string name, string? kind = null);

    IReadOnlyList<IActorRef> ContactsOf(string name);

    string PathOf(IActorRef node);

    bool IsOfService(IActorRef actor);
}
