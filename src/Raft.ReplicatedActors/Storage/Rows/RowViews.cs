using System.Runtime.InteropServices;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage.Rows;

/// <summary>
/// Keeps the rows of an actor as they were for those who read them beside its commands. A view gets a copy only of the rows that
/// change while it is open. Used on the turn.
/// </summary>
internal sealed class RowViews
{
    private readonly Dictionary<string, HashSet<RowOverlay>> _ofCollection = new(StringComparer.Ordinal);

    /// <summary>Returns a stored actor with its rows as they are now, until <see cref="Close"/>.</summary>
    public ActorRecord Open(ActorRecord stored)
    {
        if (stored.Rows is not { } rows) return stored;
        var view = new RowOverlay(older: null);
        foreach (var collection in rows.Collections)
            (CollectionsMarshal.GetValueRefOrAddDefault(_ofCollection, collection.Id, out _) ??= []).Add(view);
        return stored with { Rows = rows with { Overlay = view } };
    }

    /// <returns>False if a snapshot has replaced the rows meanwhile, so that what was read does not count.</returns>
    public bool Close(ActorRecord? opened)
    {
        if (opened?.Rows is not { Overlay: { } view } rows) return true;
        foreach (var collection in rows.Collections)
        {
            if (_ofCollection.TryGetValue(collection.Id, out var views) && views.Remove(view) && views.Count == 0)
                _ofCollection.Remove(collection.Id);
        }

        return !view.IsLost;
    }

    public void OnChanging(string key, ElementRow? former)
    {
        if (_ofCollection.Count == 0 || !_ofCollection.TryGetValue(key[..CollectionHandle.IdLength], out var views)) return;
        former ??= new ElementRow { Key = key };
        foreach (var view in views)
        {
            if (!view.Rows.TryGetValue(ref key, out _)) view.Rows.Set(key, former, out _);
        }
    }

    public void LoseAll()
    {
        foreach (var view in _ofCollection.Values.SelectMany(views => views)) view.IsLost = true;
        _ofCollection.Clear();
    }
}
