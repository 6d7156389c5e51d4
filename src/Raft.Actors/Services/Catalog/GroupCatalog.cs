using System.Buffers;
using Raft.Actors.Configuration;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Catalog;

/// <summary>
/// The state machine of the system group: which other groups exist. It publishes each entry that changes, with the group's id as
/// the topic. An entry of a dropped group remains until all nodes that may have data of it have deleted that, however long they
/// were down.
/// </summary>
internal sealed class GroupCatalog()
    : RaftStateMachine<CatalogCommand, CatalogResult, CatalogQuery, CatalogPage>(CatalogCodec.Lenient), IHasCapabilities
{
    /// <summary>The topic of changes of the <see cref="PlacementTable"/>; no group can have this id.</summary>
    private const string TableTopic = "(placement)";

    private const int PageSize = 200;

    /// <summary>The entries by the log index of their creation.</summary>
    private readonly SortedDictionary<long, CatalogEntry> _entries = [];

    /// <summary>What placement knows besides the groups; null until it has begun.</summary>
    public PlacementTable? Table { get; private set; }

    /// <summary>The entries in the order of their creation.</summary>
    public IReadOnlyList<CatalogEntry> Entries => [.. _entries.Values];

    /// <inheritdoc/>
    protected override CatalogResult Unreadable => new(
        Entry: null, "A node has an earlier version, which does not know this command. Update all nodes first.");

    /// <inheritdoc/>
    protected override CatalogResult Apply(CommandContext context, CatalogCommand command) => command switch
    {
        { Create: { } create } => Create(context, create),
        { Drop: { } name } => Drop(context, name),
        { Begins: { } node } => Begin(context, node),
        { Deleted: { } node } => Forget(context, node),
        { Placement: { } placement } => Apply(context, placement),
        _ => Unreadable,
    };

    /// <inheritdoc/>
    protected override CatalogPage Query(CatalogQuery query) =>
        new([.. _entries.Values.SkipWhile(entry => entry.Created <= query.After)
            .Take(query.Max is > 0 and < PageSize ? query.Max : PageSize)])
        {
            Table = query.After == 0 ? Table : null,
        };

    /// <inheritdoc/>
    public override void TakeSnapshot(IBufferWriter<byte> snapshot) =>
        Codec.Write(snapshot, new CatalogPage([.. _entries.Values]) { Table = Table });

    /// <inheritdoc/>
    public override void Restore(ReadOnlySequence<byte> snapshot)
    {
        _entries.Clear();
        var all = Codec.Read<CatalogPage>(snapshot);
        if (all?.Entries is null) throw new FormatException("The snapshot is not that of a catalogue.");
        foreach (var entry in all.Entries) _entries.Add(entry.Created, entry);
        Table = all.Table;
    }

    /// <inheritdoc/>
    public Capabilities Capabilities => new() { ReadLimits = ReadLimits };

    private IEnumerable<LimitUse> ReadLimits(RaftSettings settings) =>
    [
        new(LimitNames.Groups, _entries.Count, settings.MaxGroups),
        new(LimitNames.Processes, Table?.Processes.Count ?? 0, ClusterConfiguration.MaxPlacedMembers),
    ];

    private CatalogResult Create(CommandContext context, CreateGroup create)
    {
        if (Find(create.Name) is { } present)
            return present.Kind == create.Kind
                ? new CatalogResult(present)
                : new CatalogResult(present, $"There is a group {present.Name} already, of the kind {present.Kind}.");
        if (create.IsOfProgram && _entries.Values.Any(entry => entry.IsOfProgram && entry.Name == create.Name))
            return new CatalogResult(Entry: null, $"The group {create.Name} was dropped, and its name can't be used again.");
        if (_entries.Count >= create.Limit)
            return new CatalogResult(
                Entry: null,
                $"There are {create.Limit} groups, as many as raft.max-groups allows. Raise the limit to create more.");
        if (create.Members?.All(member => member is not null) != true)
            return new CatalogResult(Entry: null, $"The group {create.Name} was not created: the command names no members.");
        string[] hosts = [.. create.Members.Select(member => member.Split('=')[0])];
        var why = hosts.Select(host => PlacementRules.WhyNoReplica(Table, host)).FirstOrDefault(why => why is not null);
        if (create.IsPlaced && why is not null) return new CatalogResult(Entry: null, why);
        return Put(context, new CatalogEntry(create.Name, create.Kind, context.Index.Value, create.Members, hosts)
        {
            IsOfProgram = create.IsOfProgram,
            Placement = create.IsPlaced ? new GroupPlacement(hosts, context.Index.Value) : null,
        });
    }

    private CatalogResult Apply(CommandContext context, PlacementCommand command)
    {
        if (command.Begin is { } cluster) return BeginPlacement(context, cluster);
        if (Table is null) return new CatalogResult(Entry: null, "Placement has not begun; try again when all processes run.");
        if (command.IsSeal) return new CatalogResult(Entry: null);
        if (command.Place is { } place) return Place(context, Table, place);
        if (command.DropUnformed is { } created)
            return _entries.GetValueOrDefault(created) is { IsFormed: false, IsOfProgram: false } unformed
                ? Put(context, unformed with { IsDropped = true })
                : new CatalogResult(Entry: null, "The group has had a leader.");
        if (command.DropUnused is { } unused)
            return _entries.GetValueOrDefault(unused) is { IsDropped: false } entry
                ? Put(context, entry with { IsDropped = true, Hosts = [.. entry.Hosts.Union([CatalogEntry.FormedMark])] })
                : new CatalogResult(Entry: null);
        var (next, refused) = PlacementRules.Change(Table, command, _entries.Values, context.Index.Value);
        return next is null ? new CatalogResult(Entry: null, refused) : Put(context, next);
    }

    /// <summary>After a restore or a recovery, the journals are where the operator has put them.</summary>
    private CatalogResult BeginPlacement(CommandContext context, string cluster)
    {
        if (Table?.Cluster == cluster) return new CatalogResult(Entry: null, "Placement has begun already.");
        foreach (var entry in Entries.Where(entry => entry is { Placement: not null, IsFormed: true }))
            Put(context, entry with { Placement = null });
        return Put(context, new PlacementTable(cluster, Version: 0, Processes: [], Table?.Notes ?? []));
    }

    private CatalogResult Place(CommandContext context, PlacementTable table, Placing place) =>
        !_entries.TryGetValue(place.Created, out var entry) ? new CatalogResult(Entry: null, "The group was dropped.")
        : PlacementRules.WhyNot(table, entry, place.Placement) is { } why ? new CatalogResult(entry, why)
        : Put(context, PlacementRules.Place(entry, place.Placement, context.Index.Value));

    private CatalogResult Drop(CommandContext context, string name) => Find(name) switch
    {
        null => new CatalogResult(Entry: null),
        { BelongsToProgram: true } own =>
            new CatalogResult(own, $"The group {name} belongs to the program, so it can't be dropped."),
        var entry => Put(context, entry with { IsDropped = true }),
    };

    private CatalogResult Begin(CommandContext context, NodeOfGroup node)
    {
        if (!_entries.TryGetValue(node.Created, out var entry) || entry.IsDropped || entry.Hosts.Contains(node.Node))
            return new CatalogResult(entry);
        return Put(context, entry with { Hosts = [.. entry.Hosts, node.Node] });
    }

    private CatalogResult Forget(CommandContext context, NodeOfGroup node)
    {
        if (!_entries.TryGetValue(node.Created, out var entry)) return new CatalogResult(entry);
        if (!entry.IsDropped && entry.Placement?.Includes(node.Node) != false) return new CatalogResult(entry);
        var left = entry with { Hosts = [.. entry.Hosts.Where(host => host != node.Node)] };
        if (left.Hosts.Count > 0) return Put(context, left);
        _entries.Remove(entry.Created);
        context.Publish(entry.Id.Value, value: null);
        return new CatalogResult(left);
    }

    private CatalogEntry? Find(string name) => _entries.Values.FirstOrDefault(entry => entry.Name == name && !entry.IsDropped);

    private CatalogResult Put(CommandContext context, PlacementTable table)
    {
        Table = table with { Version = context.Index.Value };
        context.Publish(TableTopic, Codec.Write(new CatalogPage([]) { Table = Table }));
        return new CatalogResult(Entry: null);
    }

    private CatalogResult Put(CommandContext context, CatalogEntry entry)
    {
        _entries[entry.Created] = entry;
        context.Publish(entry.Id.Value, Codec.Write(new CatalogPage([entry])));
        return new CatalogResult(entry);
    }
}
