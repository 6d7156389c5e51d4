using Medallion.Threading;
using Raft.Coordination;

namespace Raft.DistributedLock;

/// <summary>Creates the locks of one store. Thread-safe.</summary>
/// <param name="coordinator">The coordinator of a client of the store, whose exceptions the locks throw.</param>
/// <param name="options">The time to live and the value of all locks; null for the defaults.</param>
public sealed class RaftDistributedLockProvider(Coordinator coordinator, LockOptions? options = null) : IDistributedLockProvider
{
    private readonly Coordinator _coordinator = coordinator ?? throw new ArgumentNullException(nameof(coordinator));

    /// <summary>Creates a lock, without a request to the store.</summary>
    /// <param name="name">Any text; case matters. See <see cref="RaftDistributedLock.Name"/>.</param>
    public RaftDistributedLock CreateLock(string name) => new(SafeName.Of(name), _coordinator, options);

    /// <inheritdoc/>
    IDistributedLock IDistributedLockProvider.CreateLock(string name) => CreateLock(name);
}
