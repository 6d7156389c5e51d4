using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.StateMachines.KeyValue.Leases;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.StateMachines.KeyValue.Locks;

/// <summary>The commands and queries of locks. A contender leaves its queue when its key is deleted, in whatever way.</summary>
internal sealed class LockCommands(KeySpace keys, LeaseTable leases)
{
    /// <summary>Adds a contender to the end of a queue. One that is there already keeps its place and its value.</summary>
    public StoreResult Enqueue(CommandContext context, Contender contender)
    {
        var key = LockQueues.KeyOf(contender.Name, contender.Lease);
        if (contender.Name.Length == 0 || !KeyValueStore.IsValidKey(key, out _))
            return new StoreResult { Outcome = StoreOutcome.Invalid };
        if (contender.Lease == 0) return LeaseTable.NotFound(0);
        var current = keys.Find(key);
        if (leases.RefusalToAttach(contender.Lease, current) is { } refusal) return refusal;

        // A key of this name without the lease is replaced: with its create revision, the contender would jump the queue.
        if (current.Lease != contender.Lease) Put(context, key, current, successorOf: default, contender);
        return StateOf(contender.Name, contender.Lease);
    }

    /// <summary>Changes the value of the holder.</summary>
    public StoreResult Proclaim(CommandContext context, Contender contender)
    {
        if (contender.Lease == 0 || keys.Queues.HolderOf(contender.Name) != contender.Lease)
            return new StoreResult { Outcome = StoreOutcome.ConditionFailed };
        var key = LockQueues.KeyOf(contender.Name, contender.Lease);
        var current = keys.Find(key);
        Put(context, key, current, successorOf: current, contender);
        return new StoreResult();
    }

    /// <summary>Returns the holder of a lock, and the token of a lease if that is in the queue.</summary>
    public StoreResult StateOf(string name, long lease) => new()
    {
        Holder = keys.Queues.HolderOf(name) is not 0 and var holder ? ItemOf(name, holder) : null,
        Token = lease != 0 && keys.Find(LockQueues.KeyOf(name, lease)) is var own && own.Lease == lease ? own.CreateRevision : 0,
    };

    public StoreResult Contenders(string name)
    {
        var result = new StoreResult();
        var items = keys.Queues.LeasesOf(name).Select(lease => ItemOf(name, lease));
        result.More = Pages.Fill(result.Contenders, items, KeyValueStore.MaxRangeKeys);
        return result;
    }

    public StoreResult List(LockRange range)
    {
        var result = new StoreResult();
        var items = keys.Queues.Names(range.Prefix, range.After).Select(name =>
            new LockItem { Holder = ItemOf(name, keys.Queues.HolderOf(name)), Waiters = keys.Queues.CountOf(name) - 1 });
        result.More = Pages.Fill(result.Locks, items, range.Limit);
        return result;
    }

    private Item ItemOf(string name, long lease)
    {
        var key = LockQueues.KeyOf(name, lease);
        return keys.Find(key).ToItem(key);
    }

    private void Put(CommandContext context, string key, StoredKey current, StoredKey successorOf, Contender contender)
    {
        keys.Replace(key, current, successorOf.Overwritten(contender.Value.Memory, context.Index.Value, contender.Lease));
        context.Publish(key, contender.Value.Memory);
    }
}
