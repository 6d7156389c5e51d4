using Medallion.Threading;
using Microsoft.Extensions.DependencyInjection;
using Raft.Coordination;

namespace Raft.DistributedLock;

/// <summary>Registers the provider.</summary>
public static class RaftDistributedLockExtensions
{
    /// <summary>
    /// Registers a <see cref="RaftDistributedLockProvider"/> as a singleton, also as the <see cref="IDistributedLockProvider"/>.
    /// </summary>
    /// <param name="services">The services.</param>
    /// <param name="coordinator">Returns the coordinator of a client of the store; called once, at the first use.</param>
    /// <param name="options">The time to live and the value of all locks; null for the defaults.</param>
    public static IServiceCollection AddRaftDistributedLock(
        this IServiceCollection services, Func<IServiceProvider, Coordinator> coordinator, LockOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(coordinator);
        return services
            .AddSingleton(provider => new RaftDistributedLockProvider(coordinator(provider), options))
            .AddSingleton<IDistributedLockProvider>(provider => provider.GetRequiredService<RaftDistributedLockProvider>());
    }
}
