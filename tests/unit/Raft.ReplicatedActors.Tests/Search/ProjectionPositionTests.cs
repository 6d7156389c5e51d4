using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Search;

public sealed class ProjectionPositionTests
{
    [Fact]
    public void A_projection_begins_anew_after_a_build_that_has_others_in_its_place()
    {
        var positions = new ProjectionPositions();
        foreach (var (name, other) in new[] { ("orders", "stock"), ("stock", "orders"), ("orders-2", "stock") })
            positions.Save(new StoredProjection { Name = name, Revision = 1, Shape = 7, OfBuild = { name, other } });

        Assert.Equal(["orders"], positions.All.Where(one => one.Shape == 0).Select(one => one.Name));
        Assert.True(positions.Save(new StoredProjection { Name = "orders", Revision = 2, Shape = 7 }).HasRefused);
    }
}
