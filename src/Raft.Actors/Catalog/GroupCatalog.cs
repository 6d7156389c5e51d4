using System.Buffers;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Catalog;

/// <summary>
/// The state machine of the system group: which other groups exist. It publishes each entry that changes, with the group's id as
/// the topic. An entry of a dropped group remains until all nodes that may have data of it have deleted that, however long they
/// were down.
/// </summary>
internal sealed class GroupCatalog()
    : RaftStateMachine<CatalogCommand, CatalogResult, CatalogQuery, CatalogPage>(CatalogCodec.Json)
{
    private const int PageSize = 200;

    /// <summary>The entries by the log index of their creation.</summary>
    private readonly SortedDictionary<long, CatalogEntry> _entries = [];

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
        _ => Unreadable,
    };

    /// <inheritdoc/>
    protected override CatalogPage Query(CatalogQuery query) =>
        new([.. _entries.Values.SkipWhile(entry => entry.Created <= query.After)
            .Take(query.Max is > 0 and < PageSize ? query.Max : PageSize)]);

    /// <inheritdoc/>
    public override void TakeSnapshot(IBufferWriter<byte> snapshot) =>
        Codec.Write(snapshot, new CatalogPage([.. _entries.Values]));

    /// <inheritdoc/>
    public override void Restore(ReadOnlySequence<byte> snapshot)
    {
        _entries.Clear();
        foreach (var entry in Codec.Read<CatalogPage>(snapshot).Entries) _entries.Add(entry.Created, entry);
    }

    private CatalogResult Create(CommandContext context, CreateGroup create)
    {
        if (Find(create.Name) is { } present)
            return present.Kind == create.Kind
                ? new CatalogResult(present)
                : new CatalogResult(present, $"There is a group {present.Name} already, of the kind {present.Kind}.");
        if (_entries.Count >= create.Limit)
            return new CatalogResult(
                Entry: null,
                $"There are {create.Limit} groups, as many as raft.max-groups allows. Raise the limit to create more.");
        if (create.Members?.All(member => member is not null) != true)
            return new CatalogResult(Entry: null, $"The group {create.Name} was not created: the command names no members.");
        var hosts = create.Members.Select(member => member.Split('=')[0]);
        return Put(context, new CatalogEntry(create.Name, create.Kind, context.Index.Value, create.Members, [.. hosts]));
    }

    private CatalogResult Drop(CommandContext context, string name) => Find(name) is { } entry
        ? Put(context, entry with { IsDropped = true })
        : new CatalogResult(Entry: null);

    private CatalogResult Begin(CommandContext context, NodeOfGroup node)
    {
        if (!_entries.TryGetValue(node.Created, out var entry) || entry.IsDropped || entry.Hosts.Contains(node.Node))
            return new CatalogResult(entry);
        return Put(context, entry with { Hosts = [.. entry.Hosts, node.Node] });
    }

    private CatalogResult Forget(CommandContext context, NodeOfGroup node)
    {
        if (!_entries.TryGetValue(node.Created, out var entry) || !entry.IsDropped) return new CatalogResult(entry);
        var left = entry with { Hosts = [.. entry.Hosts.Where(host => host != node.Node)] };
        if (left.Hosts.Count > 0) return Put(context, left);
        _entries.Remove(entry.Created);
        context.Publish(entry.Id.Value, value: null);
        return new CatalogResult(left);
    }

    private CatalogEntry? Find(string name) => _entries.Values.FirstOrDefault(entry => entry.Name == name && !entry.IsDropped);

    private CatalogResult Put(CommandContext context, CatalogEntry entry)
    {
        _entries[entry.Created] = entry;
        context.Publish(entry.Id.Value, Codec.Write(new CatalogPage([entry])));
        return new CatalogResult(entry);
    }
}
