using Raft.Actors.Archives.Layout;
using Xunit;

namespace Raft.Actors.Tests.Archives;

public sealed class NewBuildTests
{
    private readonly FakeStorage _storage = new();

    private int Bases => _storage.NamesIn(ObjectNames.Bases(1)).Length;

    [Fact]
    public async Task The_newest_point_of_an_idle_group_has_a_base_of_the_build_that_leads()
    {
        var service = new FakeService(_storage, "a") { Build = 1 }.Start().Write("b");

        // Only a new base has the capital, which stands for what a replay would not give.
        (service.Build, service.Letters) = (2, "aB");
        service.Write("");

        Assert.Equal(("aB", 2), (await _storage.RestoreAsync(), Bases));
        service.Write("c");
        Assert.Equal(("aBc", 2), (await _storage.RestoreAsync(), Bases));
    }

    [Theory]
    [InlineData(1UL, 1UL)]
    [InlineData(0UL, 0UL)]
    [InlineData(1UL, 0UL)]
    public async Task A_restart_of_one_build_or_a_leader_that_names_none_uploads_no_base(ulong first, ulong second)
    {
        new FakeService(_storage, "a") { Build = first }.Start().Write("b").Kill();

        new FakeService(_storage, "ab") { Build = second }.Start().Write("c");

        Assert.Equal(("abc", 1), (await _storage.RestoreAsync(), Bases));
    }

    [Fact]
    public async Task Points_go_on_while_the_base_of_a_new_build_fails()
    {
        var service = new FakeService(_storage, "a") { Build = 1 }.Start().Write("b");
        (service.Build, _storage.Refused) = (2, ObjectNames.Bases(1));

        service.Write("c").Write("d");
        _storage.Refused = null;

        Assert.Equal(("abcd", 1), (await _storage.RestoreAsync(), Bases));
    }
}
