using Raft.Coordination;

namespace Raft.Simulation.Leasing;

/// <summary>An input of the <see cref="StoreModel"/>.</summary>
internal abstract record StoreCall
{
    /// <summary>The store begins to count versions.</summary>
    public sealed record Upgrade : StoreCall
    {
        public override string ToString() => "count versions";
    }

    /// <summary>A lease is granted. Only the answer has its id, so this is 0 until then.</summary>
    public sealed record Grant(long Lease) : StoreCall
    {
        public override string ToString() => Lease == 0 ? "grant a lease" : $"grant lease {Lease}";
    }

    /// <summary>A keep-alive, in memory or in the log.</summary>
    public sealed record Renew(long Lease) : StoreCall
    {
        public override string ToString() => $"keep lease {Lease} alive";
    }

    /// <summary>A lease is revoked, or expires.</summary>
    public sealed record End(long Lease) : StoreCall
    {
        public override string ToString() => $"end lease {Lease}";
    }

    /// <summary>The time to live of a key is over.</summary>
    public sealed record Expire(string Key) : StoreCall
    {
        public override string ToString() => $"expire {Key}";
    }

    /// <summary>A put as earlier releases have it.</summary>
    public sealed record Put(string Key, string Value) : StoreCall
    {
        public override string ToString() => $"put {Key} = {Value}";
    }

    /// <summary>A transaction, as a command or as a query.</summary>
    public sealed record Transact(Transaction Transaction, string Text) : StoreCall
    {
        public override string ToString() => Text;
    }
}
