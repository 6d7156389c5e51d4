using System.Text.Json;

namespace Raft.ReplicatedActors.Shapes;

/// <summary>Finds what a type would misread of the values that another shape has written. It never changes once made.</summary>
internal sealed class Comparison
{
    private const int MaxDepth = 1024;

    /// <summary>A sender's shape could pair each of its types with each of ours. Places beyond count as unknown.</summary>
    private const int MaxPlaces = 20_000;

    private readonly Dictionary<(Shape Shape, string Stored, string Current, string Label), Reading> _readings = [];
    private readonly Queue<Place> _open = new();
    private readonly List<string> _reasons = [];
    private readonly List<string> _unread = [];
    private readonly List<(Place Place, string Name)> _removed = [];
    private readonly List<(Place Place, string Name)> _added = [];
    private readonly HashSet<(Reading Reading, string Name)> _renamed = [];
    private readonly Reading _root;
    private readonly bool _isSafe;
    private readonly bool _isCall;

    /// <param name="stored">The shape that wrote.</param>
    /// <param name="current">The shape that reads.</param>
    /// <param name="history">Other shapes that the data of this name has had, the oldest first.</param>
    /// <param name="isCall">Whether the values are acted on, so that none of their members may be ignored.</param>
    public Comparison(Shape stored, Shape current, IEnumerable<OtherShape> history, bool isCall = false)
    {
        _isCall = isCall;
        Other[] others = [.. history.Select(other => new Other(TypeInShape.RootOf(other.Shape), other))];
        var root = new Place(TypeInShape.RootOf(stored), TypeInShape.RootOf(current), current.Root, others);
        _root = Add(root);
        while (_open.TryDequeue(out var place)) Compare(place);
        var names = stored.Tuples
            ?? others.FirstOrDefault(other => other.Of is { IsLater: true, Shape.Tuples: not null }).Of.Shape?.Tuples;
        if (TupleNames.Between(current.Root, names, current.Tuples, owner: null) is { } why)
            Note(root with { Reading = _root }, new Misreading(why, IsPresent));
        NoteRemovals();
        _removed.ForEach(one => NoteUnread(one.Place, one.Name));
        _isSafe = _readings.Values.All(reading => reading.Misreadings.Count == 0);
        _readings.Clear();
        HasAdditions = _added.Count > 0;
        _removed.Clear();
        _added.Clear();
        _renamed.Clear();
    }

    /// <summary>What would be misread wherever a value has it, as clauses.</summary>
    public IReadOnlyList<string> Reasons => _reasons;

    /// <summary>The stored members that the reading type lacks, each with the name of that type.</summary>
    public IReadOnlyList<string> Unread => _unread;

    /// <summary>Why a member may have been renamed, moved or reversed, as a clause; null if there is no doubt.</summary>
    public string? OpenRename { get; private set; }

    /// <summary>Whether the reading type has a member that the stored one lacks, at any place.</summary>
    private bool HasAdditions { get; }

    /// <summary>Returns why a value would be misread, as a clause; null if it is read as it was written.</summary>
    public string? FindIn(ReadOnlyMemory<byte> value)
    {
        if (_isSafe) return null;
        try
        {
            using var json = JsonDocument.Parse(value, new JsonDocumentOptions { MaxDepth = MaxDepth });
            return _root.FindIn(json.RootElement)?.Why;
        }
        catch (JsonException)
        {
            return _reasons.FirstOrDefault();
        }
    }

    /// <summary>Returns the clause for a member of a call that the reading type lacks.</summary>
    public static string Lacks(string owner, string member) =>
        $"{owner} has no {member} in this build (if it is new, give it the default false, 0, null or empty, and pass another "
        + $"value once all nodes have it; if it is given up, put [FormerMember(\"{member}\")] on {owner})";

    private static bool IsPresent(JsonElement value) => value.ValueKind != JsonValueKind.Null;

    private static bool Has(JsonElement value, string member) =>
        value.ValueKind == JsonValueKind.Object && value.TryGetProperty(member, out var found) && IsPresent(found);

    private static bool HasDuplicates(JsonElement list) => list.ValueKind == JsonValueKind.Array
        && list.EnumerateArray().DistinctBy(item => item.GetRawText()).Count() < list.GetArrayLength();

    /// <summary>Other keys can be read as these, but their rows are not found by them.</summary>
    private static string? OrderOf(string? keys) => keys is "string" or "float" or "double" ? keys : null;

    private static Misreading Retyped(Place place, Func<JsonElement, bool> affects) => new(
        $"{place.Label} has changed from {place.Stored.Reference} to {place.Current.Reference}", affects);

    /// <summary>An object has one reading wherever it is; anything else is named by the member that has it.</summary>
    private Reading Add(Place place)
    {
        var isObject = place is { Stored.Type.Members: not null, Current.Type.Members: not null };
        var key = (place.Stored.Shape, place.Stored.Reference, place.Current.Reference, isObject ? "" : place.Label);
        if (_readings.TryGetValue(key, out var reading)) return reading;
        reading = _readings[key] = new Reading();
        if (_readings.Count < MaxPlaces) _open.Enqueue(place with { Reading = reading });
        return reading;
    }

    private Reading? Add(Place outer, Func<TypeInShape, TypeInShape?> step, string label, bool isDerived = false) =>
        (step(outer.Stored), step(outer.Current)) is ({ } stored, { } current)
            ? Add(new Place(stored, current, label, outer.OthersAt(step))
            {
                IsGuessed = outer.IsGuessed,
                Declared = isDerived ? (outer.Stored, outer.Current) : null,
            })
            : null;

    private void Note(Place place, params IEnumerable<Misreading> found)
    {
        foreach (var one in found)
        {
            place.Reading.Misreadings.Add(one);
            if (!place.IsGuessed && !_reasons.Contains(one.Why)) _reasons.Add(one.Why);
        }
    }

    private void Compare(Place place)
    {
        var (stored, current) = (place.Stored, place.Current);
        if (stored.IsAny || current.IsAny) return;
        if (stored.AcceptsNull && !current.AcceptsNull) Note(place, Retyped(place, value => !IsPresent(value)));
        switch (stored.Type, current.Type)
        {
            case (null, null) when Scalars.Includes(current.Name, stored.Name): break;
            case (null, null):
                Note(place, Retyped(place, value => IsPresent(value) && !Scalars.Keeps(current.Name, stored.Name, value)));
                break;
            case ({ Numbers: not null } was, { Numbers: not null } now):
                Note(place, EnumChanges.Between(was, now, place.Label, current.Name));
                break;
            case ({ Texts: not null }, null) when current.Name == "string": break;
            case ({ Actors: { } was }, { Actors: { } now }):
                Note(place, was.Except(now).Select(name => new Misreading(
                    $"{place.Label} has stored a reference to an {name}, which is not an {current.Name} (if the interface was "
                    + $"renamed, give it [StoredName(\"{name}\")])",
                    value => value.ToString().StartsWith($"{name}/", StringComparison.Ordinal))));
                break;

            // Up to release 0.4, only an empty dictionary could have such keys.
            case ({ Keys: not null }, { Keys: null, Items: not null }) when stored.Keys?.Type is { Members: not null }: break;
            case ({ Members: not null }, { Members: not null }): CompareObjects(place); break;
            case ({ Items: not null } was, { Items: not null } now) when was.Keys is null == now.Keys is null:
                if (now.Unique && !was.Unique) Note(place, Retyped(place, HasDuplicates));
                CompareDirection(place);
                CompareOrder(place);
                if (was.Rows && now.Rows && OrderOf(was.Keys) != OrderOf(now.Keys))
                    Note(place, Retyped(place, value => value.ValueKind == JsonValueKind.String));
                place.Reading.Keys = Add(place, type => type.Keys, $"a key of {place.Subject}");
                place.Reading.Items = Add(place, type => type.Items, $"an element of {place.Subject}");
                break;
            default: Note(place, Retyped(place, IsPresent)); break;
        }
    }

    /// <summary>A stack is written from its top. Up to release 0.5, only the name of a type shows that it is one.</summary>
    private void CompareDirection(Place place)
    {
        var (stored, current) = (place.Stored, place.Current);
        if (stored.IsStack == current.IsStack || stored.Type!.Unique || current.Type!.Unique
            || (stored.Type.Stack is null && stored.Name == current.Name))
            return;

        // Release 0.5 has served such a change, so its data has both forms.
        if (!_isCall && place.Others.Any(other => other.Of.IsLater && other.Type.IsStack == current.IsStack
            && (stored.IsStack ? stored : other.Type).Type?.Stack is null))
            return;
        NoteOpen(place, new Misreading(
            $"{place.Label} has changed from {stored.Name} to {current.Name}, which would turn it upside down",
            value => value.ValueKind == JsonValueKind.Array && value.GetArrayLength() > 1));
    }

    /// <summary>Such a set has another order in each process, so writing it back proves nothing.</summary>
    private void CompareOrder(Place place)
    {
        if (_isCall || place.Stored.Type!.Unique || !place.Current.IsShuffled) return;
        Note(place, new Misreading(
            $"{place.Label} has changed from {place.Stored.Name} to {place.Current.Name}, which would lose its order",
            value => value.ValueKind == JsonValueKind.Array && value.GetArrayLength() > 1));
    }

    private void CompareObjects(Place place)
    {
        var (stored, current, owner) = (place.Stored, place.Current, place.Current.Name);
        foreach (var name in stored.Type!.Members!.Keys)
        {
            if (Add(place, type => type.Member(name), $"{owner}.{name}") is { } member) place.Reading.Members[name] = member;
            else if (!current.HasGivenUp(name)) _removed.Add((place, name));
            // What is computed now would overwrite what is stored.
            if (current.Type!.Computed?.Contains(name) == true && !place.IsGuessed) _added.Add((place, name));
            if (!current.Knows(name) && !place.IsGuessed) _unread.Add($"{owner}.{name}");
            CompareTuples(place, name);
        }

        var names = current.Type!.IgnoresCase ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;
        _added.AddRange(current.Type.Members!.Keys.Except(stored.Type.Members.Keys, names)
            .Where(name => !stored.HasGivenUp(name) && !place.IsGuessed).Select(name => (place, name)));
        foreach (var name in (current.Type!.Required ?? []).Where(name => stored.Member(name) is null))
            Note(place, new Misreading(
                $"{owner}.{name} is new and required",
                value => value.ValueKind == JsonValueKind.Object && !value.TryGetProperty(name, out _)));
        CompareKept(place);
        CompareDerived(place);
    }

    /// <summary>A shape of an earlier release has no names. Those of the next build that had any are taken for its own.</summary>
    private void CompareTuples(Place place, string member)
    {
        string?[]? NamesIn(TypeInShape type) => type.Type?.Tuples?.GetValueOrDefault(member);
        var stored = place.Others.Where(other => other.Of.IsLater).Select(other => NamesIn(other.Type))
            .Prepend(NamesIn(place.Stored)).FirstOrDefault(names => names is not null);
        var label = $"{place.Current.Name}.{member}";
        if (TupleNames.Between(label, stored, NamesIn(place.Current), (place.Stored, place.Current)) is { } why)
            Note(place, new Misreading(why, value => Has(value, member)));
    }

    /// <summary>To remove members is compatible, and so is to add some. Both at once may be a rename or a move.</summary>
    private void NoteRemovals()
    {
        foreach (var (place, name) in _added.Count == 0 ? [] : _removed.Where(one => !WasServed(one.Place, one.Name)))
        {
            var (at, added) = _added.OrderBy(one => (one.Name == name, one.Place.Reading != place.Reading)).First();
            var (owner, isBeside) = (place.Current.Name, at.Reading == place.Reading);
            var isComputed = isBeside && _added.TrueForAll(one => one.Name == name);
            var why = (isComputed
                    ? $"{owner}.{name} is stored, and now computed ("
                    : $"{owner}.{name} is gone and {(isBeside ? "" : $"{at.Current.Name}.")}{added} is new (")
                + (isBeside && !isComputed ? $"if that is a rename, put [JsonPropertyName(\"{name}\")] on the new member; " : "")
                + $"if its data is given up, put [FormerMember(\"{name}\")] on {owner})";
            NoteOpen(place, new Misreading(why, value => Has(value, name)));
            _renamed.Add((place.Reading, name));
        }
    }

    /// <summary>What the reading type would store meanwhile would be held in turn after a rollback or a correction.</summary>
    private void NoteOpen(Place place, Misreading misreading)
    {
        Note(place, misreading);
        if (!place.IsGuessed) OpenRename ??= misreading.Why;
    }

    /// <summary>Even without an addition, a call must keep its arguments, and an object what its relatives keep.</summary>
    private void NoteUnread(Place place, string name)
    {
        var (owner, isReported) = (place.Current.Name, _renamed.Contains((place.Reading, name)));
        if (_isCall)
        {
            var harmless = place.Stored.Type!.Defaults?.GetValueOrDefault(name) ?? "null";
            Note(place with { IsGuessed = place.IsGuessed || isReported }, new Misreading(
                Lacks(owner, name),
                value => value.ValueKind == JsonValueKind.Object && value.TryGetProperty(name, out var given)
                    && given.GetRawText() != harmless));
        }
        else if (!isReported && HeirOf(place, name) is { } heir && !LaterWithout(place, name).Any())
        {
            NoteOpen(place, new Misreading(
                $"{owner}.{name} has moved to {heir} (if its data is given up, put [FormerMember(\"{name}\")] on {owner})",
                value => Has(value, name)));
        }
    }

    /// <summary>Returns a derived type that has a member which the declared one has lost; null if there is none.</summary>
    private static string? HeirOf(Place place, string name)
    {
        var (was, now) = place.Declared ?? (place.Stored, place.Current);
        return was.Member(name) is null
            ? null
            : now.Type!.Derived?.Keys.Select(now.Derived).FirstOrDefault(derived => derived?.Member(name) is not null)?.Name;
    }

    /// <summary>Whether a build in between has lacked a member, and has not held its data.</summary>
    private static bool WasServed(Place place, string name)
    {
        var later = Array.FindAll(place.Others, other => other.Of.IsLater);
        return LaterWithout(place, name).Any(other =>
            other.Type.HasGivenUp(name) || (other.Of.IsStrict
                ? !new Comparison(place.Stored.Shape, other.Of.Shape, []).HasAdditions
                : !RenamedMembers.HasHeir(name, place.Stored, other.Type, later.Select(one => one.Type))));
    }

    private static IEnumerable<Other> LaterWithout(Place place, string name) =>
        place.Others.Where(other => other.Of.IsLater && other.Type.Type?.Members is not null && other.Type.Member(name) is null);

    /// <summary>A build writes back the members that it does not know, so a value can have more than its shape.</summary>
    private void CompareKept(Place place)
    {
        foreach (var name in place.Current.Type!.Members!.Keys.Where(name => !place.Stored.Knows(name)))
        {
            if (place.Others.Select(other => other.Type.Member(name)).FirstOrDefault(one => one is not null) is { } first)
                place.Reading.Members[name] = Add(
                    new Place(first, place.Current.Member(name)!.Value, $"{place.Current.Name}.{name}", []) { IsGuessed = true });
        }
    }

    private void CompareDerived(Place place)
    {
        var (was, now, owner) = (place.Stored.Type!, place.Current.Type!, place.Current.Name);
        place.Reading.Discriminator = was.Discriminator;
        if (now.Abstract && !was.Abstract)
            Note(place, Retyped(place, value => IsPresent(value) && Reading.DiscriminatorIn(value, now.Discriminator) is null));
        foreach (var (id, name) in was.Derived ?? [])
        {
            var heir = was.Discriminator == now.Discriminator ? now.Derived?.GetValueOrDefault(id) : null;
            if (heir is not null && (heir == name || !now.Derived!.ContainsValue(name)))
                place.Reading.Derived[id] = Add(place, type => type.Derived(id), heir, isDerived: true)!;
            else
                Note(place, new Misreading(
                    $"{owner} has stored {name} with {was.Discriminator} {id}, which is now {heir ?? "unknown"}",
                    value => Reading.DiscriminatorIn(value, was.Discriminator) == id));
        }
    }

    /// <param name="Type">What another shape has at a place.</param>
    /// <param name="Of">That shape.</param>
    private readonly record struct Other(TypeInShape Type, OtherShape Of);

    /// <summary>A place in a value, with the types that have written it and would read it.</summary>
    private sealed record Place(TypeInShape Stored, TypeInShape Current, string Label, Other[] Others)
    {
        public Reading Reading { get; init; } = null!;

        /// <summary>Whether it is not known that any value has something at this place.</summary>
        public bool IsGuessed { get; init; }

        /// <summary>For a derived type: the base types as which it was written and would be read.</summary>
        public (TypeInShape Stored, TypeInShape Current)? Declared { get; init; }

        /// <summary>The member that has the place, however deep in its collections that is.</summary>
        public string Subject => Label[(Label.LastIndexOf(" of ", StringComparison.Ordinal) is >= 0 and var at ? at + 4 : 0)..];

        public Other[] OthersAt(Func<TypeInShape, TypeInShape?> step) =>
            [.. Others.Where(one => step(one.Type) is not null).Select(one => one with { Type = step(one.Type)!.Value })];
    }
}

/// <summary>Another shape that some data has had.</summary>
/// <param name="Shape">The shape.</param>
/// <param name="IsLater">Whether it came after the one that wrote.</param>
/// <param name="IsStrict">Whether its build holds any removal beside an addition.</param>
internal readonly record struct OtherShape(Shape Shape, bool IsLater, bool IsStrict = true);
