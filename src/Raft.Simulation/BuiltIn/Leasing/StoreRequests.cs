using System.Globalization;
using System.Text;
using Google.Protobuf;
using Raft.Actors.Clients.KeyValue;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Coordination;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Leasing;

/// <summary>Draws the requests of the clients. They share a few keys and the newest leases, so that they conflict.</summary>
internal sealed class StoreRequests
{
    private const string Prefix = "k";
    private const int Keys = 4;
    private const int SharedLeases = 3;

    /// <summary>The further keys that get times to live. They are written rarely enough to expire.</summary>
    private const int ExpiringKeys = 6;

    /// <summary>Every n-th transaction has a brief idempotency key instead of using the client's session.</summary>
    private const int TransactionsForEachKey = 3;

    private readonly List<long> _leases = [];

    /// <summary>The lease that each client has been told to renew through the log.</summary>
    private readonly Dictionary<int, long> _toRenew = [];

    /// <summary>The value of each revision that a client has read.</summary>
    private readonly Dictionary<long, string> _valueAt = [];

    /// <summary>Each key as a client has read it last.</summary>
    private readonly Dictionary<string, StoredKey> _read = [];
    private int _values;

    public Request Next(int client, Random random)
    {
        if (_toRenew.Remove(client, out var closed))
            return Command(new Command { RenewLease = closed }, new StoreCall.Renew(closed));
        var lease = _leases.Count == 0 ? 0 : _leases[^(1 + random.Next(Math.Min(_leases.Count, SharedLeases)))];
        return random.Next(100) switch
        {
            < 10 => Put(Key(random.Next(Keys))),
            < 25 => Read(random),
            < 29 => PutExpiring(random, lease),
            < 55 => Transact(random, lease),
            var draw when draw < 65 || lease == 0 =>
                Command(new Command { GrantLease = 300 + random.Next(3700) }, new StoreCall.Grant(0)),
            < 68 => Command(new Command { RevokeLease = lease }, new StoreCall.End(lease)),
            _ => Query(RequestType.Query, new KeyQuery { KeepAlive = lease }, new StoreCall.Renew(lease)),
        };
    }

    public void OnGranted(long lease) => _leases.Add(lease);

    public void OnRead(Item item)
    {
        _valueAt[item.Revision] = item.Value.ToStringUtf8();
        _read[item.Key] = StoredKey.Of(item);
    }

    public string ValueAt(long revision) => _valueAt[revision];

    public void OnNeedsEntry(int client, long lease) => _toRenew[client] = lease;

    private static string Key(int number) => $"{Prefix}{(number % Keys) + 1}";

    private static Request Command(Command command, StoreCall call) =>
        new(RequestType.Command, command.ToByteArray(), $"{call}", call);

    private static Request Query(RequestType type, KeyQuery query, StoreCall call) =>
        new(type, query.ToByteArray(), $"{call}", call);

    private static Request Read(Random random)
    {
        var all = new Transaction { Then = [KeyOperation.GetPrefix(Prefix)] };
        RequestType[] types = [RequestType.Query, RequestType.LeaseQuery, RequestType.FollowerQuery];
        var query = new KeyQuery { Txn = TransactionCodec.ToProto(all) };
        return Query(types[random.Next(types.Length)], query, new StoreCall.Transact(all, "get all keys"));
    }

    private Request Put(string key)
    {
        var put = new Put { Key = key, Value = ByteString.CopyFrom(NextValue()) };
        return Command(new Command { Put = put }, new StoreCall.Put(key, put.Value.ToStringUtf8()));
    }

    /// <summary>The put with the lease comes last, so that the store has something to undo if the lease has ended.</summary>
    private Request Transact(Random random, long lease)
    {
        var (first, value) = (random.Next(Keys), NextValue());
        var transaction = new Transaction
        {
            If = [.. Enumerable.Range(0, random.Next(3)).Select(_ => Comparison(random, lease))],
            Then =
            [
                random.Next(3) == 0 ? KeyOperation.Delete(Key(first)) : KeyOperation.Put(Key(first), value),
                KeyOperation.Put(Key(first + 1), value, lease),
                KeyOperation.GetPrefix(Prefix),
            ],
            Else = [random.Next(8) == 0 ? KeyOperation.DeletePrefix(Prefix) : KeyOperation.Get(Key(first))],
        };
        var command = new Command { Txn = TransactionCodec.ToProto(transaction) };
        return Command(command, new StoreCall.Transact(transaction, KeyValueDescription.Of(command.ToByteArray()))) with
        {
            Key = _values % TransactionsForEachKey == 0 ? new($"transaction {_values};raft-ttl=3600") { Owner = "ann" } : null,
        };
    }

    /// <summary>The last put takes a key's time to live away, or has the transaction undone if the lease has ended.</summary>
    private Request PutExpiring(Random random, long lease)
    {
        var (first, value) = (random.Next(ExpiringKeys), NextValue());
        string KeyAt(int offset) => $"{Prefix}t{(first + offset) % ExpiringKeys}";
        KeyOperation Expiring(int offset) =>
            KeyOperation.PutWithTimeToLive(KeyAt(offset), value, TimeSpan.FromMilliseconds(100 << random.Next(6)));
        KeyOperation[] puts = [Expiring(0), Expiring(1), KeyOperation.Put(KeyAt(2), value, lease)];
        var transaction = new Transaction
        {
            If = [.. Enumerable.Range(0, random.Next(2)).Select(_ => Comparison(random, lease))],
            Then = puts[..(1 + random.Next(puts.Length))],
        };
        var command = TransactionCodec.CommandOf(TransactionCodec.ToProto(transaction));
        return Command(command, new StoreCall.Transact(transaction, KeyValueDescription.Of(command.ToByteArray())));
    }

    private Compare Comparison(Random random, long lease)
    {
        var (key, relation) = (Key(random.Next(Keys)), (CompareOperator)random.Next(4));
        var read = _read.GetValueOrDefault(key);
        var equality = relation == CompareOperator.NotEqual ? relation : CompareOperator.Equal;
        return random.Next(5) switch
        {
            0 => Compare.Version(key, relation, random.Next(3)),
            1 => Compare.Lease(key, relation, lease),
            2 => Compare.Revision(key, equality, read.Revision),
            3 => Compare.CreateRevision(key, equality, _valueAt.ContainsKey(read.CreateRevision) ? read.CreateRevision : 0),
            _ => Compare.Value(key, relation, ValueOf(_values - random.Next(6))),
        };
    }

    private byte[] NextValue() => ValueOf(++_values);

    private static byte[] ValueOf(int number) => Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture));
}
