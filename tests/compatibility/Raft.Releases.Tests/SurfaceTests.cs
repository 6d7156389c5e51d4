using Raft.Releases.Surfaces;
using Xunit;

namespace Raft.Releases.Tests;

/// <summary>Programs and scripts that were written against a release keep working.</summary>
public sealed class SurfaceTests(SurfaceTests.Today today) : IClassFixture<SurfaceTests.Today>
{
    private const string Classes = "hocon-classes";

    public static TheoryData<string> Surfaces => [.. Product.Surfaces.Except([Classes])];

    [Theory]
    [MemberData(nameof(Surfaces))]
    public async Task A_surface_has_all_that_it_had_in_each_release(string surface)
    {
        var facts = await today.Product.ReadAsync(surface);

        AssertKept(surface, recorded => Records.Breaks(Unmarked(recorded), facts));
    }

    [Fact]
    public void Each_member_of_a_release_is_shipped_so_that_the_build_requires_it()
    {
        string[] shipped = [.. PackageFacts.Api(Today.Root, "PublicAPI.Shipped.txt")];

        AssertKept("api", recorded => Records.Breaks(Unmarked(recorded), shipped));
    }

    [Fact]
    public void The_classes_in_the_hocon_files_of_each_release_resolve() =>
        AssertKept(Classes, recorded => recorded.Where(name => Type.GetType(name) is null).Select(name => $"lost: {name}"));

    /// <summary>An actor's state may be a struct. It is still not nullable, but the files mark that only for classes.</summary>
    private static string[] Unmarked(IEnumerable<string> recorded) =>
    [
        .. recorded.Select(fact =>
            fact.Contains(".ReplicatedActor<TState>.State.get ->", StringComparison.Ordinal)
            || fact.Contains(".ReplicatedActor<TState>.NewState() ->", StringComparison.Ordinal)
            || fact.Contains(".ActorStates.Of<TActor, TState>() ->", StringComparison.Ordinal)
                ? fact.Replace("TState!", "TState", StringComparison.Ordinal)
                : fact),
    ];

    private static void AssertKept(string surface, Func<string[], IEnumerable<string>> breaks)
    {
        foreach (var release in Records.Complete)
        {
            var recorded = Records.Facts(release, surface);
            Assert.NotEmpty(recorded);
            var found = string.Join('\n', breaks(recorded));
            Assert.True(found == "", $"This breaks users of the release {release} ({surface}.txt):\n{found}");
        }
    }

    public sealed class Today : IAsyncLifetime
    {
        internal static string Root => Repository.PathOf("");

        internal Product Product { get; private set; } = null!;

        public async Task InitializeAsync() => Product = await Product.StartAsync(Root);

        public async Task DisposeAsync() => await Product.DisposeAsync();
    }
}
