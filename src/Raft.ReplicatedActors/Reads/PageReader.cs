using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Indexes;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Ordering;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Reads;

/// <summary>Reads one page of a search from the group's state, in one short turn.</summary>
/// <param name="store">The group's state.</param>
/// <param name="catalog">The program's actors.</param>
/// <param name="group">The number of the group.</param>
/// <param name="search">The search.</param>
internal sealed class PageReader(ActorStore store, ActorCatalog catalog, int group, SearchStates search)
{
    /// <summary>The number of rows that one turn looks at.</summary>
    private const int MaxRows = 2048;

    private const int MaxReadBytes = 4 << 20;
    private const int Overhead = 32;

    /// <summary>After so many rows of other prefixes, up to so many actors are read by their names.</summary>
    private const int SkippedBeforeNames = 256, MaxSorted = 1024;

    private int? _valueAt;
    private int _rows;
    private long _read;
    private long _sent;

    public StatePage Page { get; } =
        new() { Slots = store.Slots.IsPrepared ? store.OwnSlots : null, HasHeeded = search.NeedsHeed };

    public decimal Sum { get; private set; }

    /// <summary>The actors of the page that exist.</summary>
    public List<(FoundState Found, ActorRecord Actor)> Actors { get; } = [];

    private bool IsFull => _rows >= MaxRows || _read >= MaxReadBytes || _sent >= search.MaxBytes / 2
        || (!search.IsTotal && Page.States.Count >= search.Limit);

    public void ReadByName()
    {
        var (start, first, isWanted) = (ActorKey.Of(search.Kind, ""), ActorKey.Of(search.Kind, search.Prefix), SlotFilter());
        if (isWanted is null && search is { Mode: SearchMode.Count, Prefix: "", After: "" })
        {
            Page.Count = store.Actors.CountOf(search.Kind);
            return;
        }

        var range = search.IsExact ? new KeyRange(first, first + '\0') : KeyRange.WithPrefix(first);
        foreach (var (key, actor) in store.Actors.In(Remaining(range, start)))
        {
            var name = key[start.Length..];
            if (isWanted?.Invoke(name) != false) Add(name, name, actor);
            if (EndsAt(name, actor)) return;
        }
    }

    /// <param name="index">An index that has seen all actors.</param>
    /// <param name="ranges">Its rows that match, in ascending order.</param>
    public void ReadByIndex(StateIndex index, KeyRange[] ranges)
    {
        var (mayRepeat, isWanted, skipped) = (index.HasElements && search.Equal.Count < index.Parts.Count, SlotFilter(), 0);
        Page.IndexId = index.Id;
        var remaining = (search.ReadsDown ? Enumerable.Reverse(ranges) : ranges).Select(range => Remaining(range, index.Id));
        foreach (var (key, name) in remaining.Where(range => !range.IsEmpty).SelectMany(store.Actors.Indexes.In))
        {
            var (position, actor) = (key[IndexEntries.IdLength..], default(ActorRecord?));
            if (!name.StartsWith(search.Prefix, StringComparison.Ordinal))
            {
                if (++skipped == SkippedBeforeNames && TryReadByNames(index, ranges, position, isWanted)) return;
            }
            else if (isWanted?.Invoke(name) != false)
            {
                var (entry, isRead) = (key[..^name.Length], mayRepeat || !search.IsTotal);
                actor = isRead ? store.Actors.Find(ActorKey.Of(search.Kind, name)) : null;
                if (isRead && !IndexEntries.Contains(actor?.Indexed, entry))
                    Add(name, position, actor: null).Problem = $"The index {index.Title} has a row that the actor lacks.";
                else if (!mayRepeat || FirstIn(ranges, actor!.Value.Indexed) == entry) Add(index, entry, name, actor);
            }

            if (EndsAt(position, actor)) return;
        }
    }

    /// <param name="cluster">A restore or a recovery gives the group another one, and takes back changes.</param>
    public void ReadChanges(ClusterId cluster)
    {
        var (after, feed, name) = (search.ChangedAfter, store.Feeds.Find(search.Kind), cluster.Value ?? "");
        if (after.Number < 0 && feed is not null) after = new FeedPosition(after) { Cluster = name, Number = feed.Last };
        var isSameGroup = after.HasCluster ? after.Cluster == name : cluster.Generation() == 0;
        var hasAll = feed is null
            ? after.Number == 0 && store.Actors.CountOf(search.Kind) == 0
            : feed.IsOn && feed.Floor <= after.Number && after.Number <= feed.Last;
        if (!isSameGroup || !hasAll) return;
        Page.Reached = new FeedPosition(after) { Cluster = name, Moves = store.Slots.Moves };
        if (feed is null || feed.Last == after.Number) return;
        foreach (var (number, changed) in store.Feeds.After(search.Kind, after.Number))
        {
            Page.Reached.Number = number;
            if (search.Limit == 0) return;
            var actor = store.Actors.Find(ActorKey.Of(search.Kind, changed));
            Add(changed, position: "", actor).HasLeft = actor is null && store.Slots.Moves > 0
                && catalog.FindSlotOf(search.Kind, changed) is { } slot && store.Slots.Owners.OwnerOf(slot) != group;
            if (EndsAt(changed, actor)) return;
        }
    }

    /// <summary>An actor with several elements in the ranges appears only at the first, also on a page that goes back.</summary>
    private string? FirstIn(KeyRange[] ranges, string[]? entries) =>
        (search.IsDescending ? Enumerable.Reverse(entries ?? []) : entries ?? []).FirstOrDefault(entry => Array.Exists(
            ranges, range => string.CompareOrdinal(entry, range.First) >= 0 && string.CompareOrdinal(entry, range.End) < 0));

    /// <summary>An index has the rows of all prefixes. If few actors have this one, it is cheaper to sort them.</summary>
    /// <returns>False if there are too many.</returns>
    private bool TryReadByNames(StateIndex index, KeyRange[] ranges, string after, Func<string, bool>? isWanted)
    {
        var all = KeyRange.WithPrefix(ActorKey.Of(search.Kind, search.Prefix)) with { LikelyRows = MaxSorted };
        if (search.Mode == SearchMode.Check || store.Actors.KeysIn(all).Skip(MaxSorted).Any()) return false;
        var bytes = 0L;
        var found = new SortedDictionary<string, (string Entry, string Name, ActorRecord Actor)>(StringComparer.Ordinal);
        foreach (var (key, actor) in store.Actors.In(all))
        {
            if ((bytes += actor.State.Length) > MaxReadBytes) return false;
            var name = key[(search.Kind.Length + 1)..];
            if (FirstIn(ranges, actor.Indexed) is { } entry && IndexEntries.HasValue(entry) && isWanted?.Invoke(name) != false
                && string.CompareOrdinal(entry + name, index.Id + after) * (search.ReadsDown ? -1 : 1) > 0)
                found[entry + name] = (entry, name, actor);
        }

        foreach (var (key, (entry, name, actor)) in search.ReadsDown ? found.Reverse() : found)
        {
            Add(index, entry, name, actor);
            if (EndsAt(key[IndexEntries.IdLength..], actor: null)) break;
        }

        return true;
    }

    private void Add(StateIndex index, string entry, string name, ActorRecord? actor)
    {
        Add(name, entry[IndexEntries.IdLength..] + name, actor);
        if (search.Mode != SearchMode.Sum) return;
        var value = entry.AsSpan(_valueAt ??= IndexRange.StartOf(index, search).Length);
        if (index.Parts[^1].IsReal) Page.RealSum += SortKeys.DoubleOf(value);
        else Sum += SortKeys.DecimalOf(value);
    }

    private KeyRange Remaining(KeyRange range, string start)
    {
        var likely = search.IsTotal ? MaxRows : Math.Clamp(search.Limit, 1, MaxRows);
        range = range with { IsDescending = search.ReadsDown, LikelyRows = likely };
        return search.After.Length == 0 ? range : range.After(start + search.After);
    }

    /// <summary>
    /// Slots that arrive during a search are read from their own position. Null if all of the group's are wanted.
    /// </summary>
    private Func<string, bool>? SlotFilter()
    {
        if (!store.Slots.IsPrepared) return null;
        var wanted = new SlotMap();
        foreach (var span in search.Slots) wanted.Raise(SlotRange.Of(span), 1);
        return store.Slots.Owners.SlotsOf(group, store.Groups).SelectMany(wanted.RunsIn).All(run => run.Value > 0)
            ? null
            : name => catalog.FindSlotOf(search.Kind, name) is { } slot && wanted[slot] > 0;
    }

    private FoundState Add(string name, string position, ActorRecord? actor)
    {
        var found = new FoundState { Name = name, Position = position };
        Page.Count++;
        if (search.IsTotal) return found;
        Page.States.Add(found);
        _sent += Overhead + name.Length + position.Length;
        if (actor is not { } stored) return found;
        if (search.Mode == SearchMode.States)
            (found.State, found.Shape) = (UnsafeByteOperations.UnsafeWrap(stored.State), stored.Shape);
        _sent += search.OmitsRows ? stored.State.Length : stored.StateBytes;
        Actors.Add((found, stored));
        return found;
    }

    private bool EndsAt(string position, ActorRecord? actor)
    {
        (_rows, _read) = (_rows + 1, _read + (actor?.State.Length ?? 0));
        if (IsFull) Page.Rest = position;
        return IsFull;
    }
}
