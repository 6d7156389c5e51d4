using Raft.Testing.Services;
using Xunit;

namespace Raft.Host.Tests.States;

/// <summary>The tests that share one <see cref="OrderService"/>. Each keeps to the names with its own prefix.</summary>
[CollectionDefinition(Name)]
public sealed class OrdersTestGroup : ICollectionFixture<OrderService>
{
    public const string Name = "Orders";
}
