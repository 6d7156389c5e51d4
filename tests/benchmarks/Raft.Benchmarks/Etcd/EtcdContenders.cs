using Google.Protobuf;
using Grpc.Net.Client;
using Raft.Benchmarks.Locks;

namespace Raft.Benchmarks.Etcd;

/// <summary>Contenders that use etcd's lock service, which runs the mutex of its Go client in the member.</summary>
/// <param name="channels">The connection of each.</param>
internal sealed class EtcdContenders(IReadOnlyList<GrpcChannel> channels) : IContenders
{
    private static readonly ByteString Name = ByteString.CopyFromUtf8(HandOvers.Lock);

    private readonly Lease.LeaseClient[] _leases = [.. channels.Select(channel => new Lease.LeaseClient(channel))];
    private readonly Lock.LockClient[] _locks = [.. channels.Select(channel => new Lock.LockClient(channel))];

    private static DateTime Deadline => DateTime.UtcNow + TimeSpan.FromSeconds(60);

    /// <inheritdoc/>
    public Acquire WithNewLeases(int contender) => async () =>
    {
        var lease = await GrantAsync(contender);
        await LockAsync(contender, lease);
        return async () => await _leases[contender].LeaseRevokeAsync(new LeaseRevokeRequest { Id = lease }, deadline: Deadline);
    };

    /// <inheritdoc/>
    public async Task<Acquire> WithOneLeaseAsync(int contender)
    {
        var lease = await GrantAsync(contender);
        return async () =>
        {
            var key = await LockAsync(contender, lease);
            return async () => await _locks[contender].UnlockAsync(new UnlockRequest { Key = key }, deadline: Deadline);
        };
    }

    private async Task<long> GrantAsync(int contender)
    {
        var request = new LeaseGrantRequest { Ttl = (long)HandOvers.TimeToLive.TotalSeconds };
        return (await _leases[contender].LeaseGrantAsync(request, deadline: Deadline)).Id;
    }

    private async Task<ByteString> LockAsync(int contender, long lease) =>
        (await _locks[contender].LockAsync(new LockRequest { Name = Name, Lease = lease }, deadline: Deadline)).Key;
}
