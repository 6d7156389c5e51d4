using Raft.ReplicatedActors.Hosting;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Shapes;

public sealed class ActorShapesTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();
    private readonly string _file;

    public ActorShapesTests()
    {
        _file = Path.Join(_folder.FullName, "new folder", "shapes.json");
        Assert.Contains("commit it", Failure(actors => actors.Add<Counter<CustomerV1>>("Customer"), typeof(Chosen)));
    }

    [Fact]
    public void The_same_program_passes_and_leaves_the_file_alone()
    {
        File.WriteAllText(_file, "\uFEFF" + File.ReadAllText(_file).ReplaceLineEndings("\r\n"));
        var before = File.ReadAllBytes(_file);

        Verify(actors => actors.Add<Counter<CustomerV1>>("Customer"));

        Assert.Equal(before, File.ReadAllBytes(_file));
    }

    [Fact]
    public void A_change_that_would_be_misread_fails_until_it_has_a_migration()
    {
        var before = File.ReadAllText(_file);

        Assert.Contains("Points is gone and Credit is new", Failure(actors => actors.Add<Counter<RenamedState>>("Customer")));
        Assert.Contains("no migration", Failure(actors => actors.Add<Counter<CustomerV2>>("Customer")));
        Assert.Contains("has no class", Failure(actors => actors.Add<Counter<CustomerV1>>("Client")));
        Assert.Equal(before, File.ReadAllText(_file));
        Verify(actors => actors.Add<Counter<CustomerV2>>("Customer").Migrate<CustomerV1, CustomerV2>(CustomerV2.From));
    }

    [Fact]
    public void A_compatible_change_is_added_to_the_file_and_so_protected()
    {
        Verify(actors => actors.Add<Counter<PlanOnly>>("Customer"));
        Verify(actors => actors.Add<Counter<RenamedState>>("Customer"));

        Assert.Contains("Credit is gone and Points is new", Failure(actors => actors.Add<Counter<CustomerV1>>("Customer")));
    }

    [Fact]
    public void Messages_and_events_are_checked_too()
    {
        var why = Failure(actors => actors.Add<ShiftedCustomer>(), typeof(ShiftedChosen));

        Assert.Contains("The message Choose to Customer would be misread", why);
        Assert.Contains("The stored event Chosen would be misread", why);
        Assert.Contains("The stored event Chosen is not among", Failure(actors => actors.Add<FirstCustomer>()));
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("[null]")]
    [InlineData("[{}]")]
    [InlineData("<<<<<<< HEAD")]
    public void A_damaged_file_fails_and_is_not_replaced(string text)
    {
        File.WriteAllText(_file, text);

        Assert.Contains("is not a file of shapes", Failure(actors => actors.Add<FirstCustomer>()));
        Assert.Equal(text, File.ReadAllText(_file));
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private void Verify(Action<ReplicatedActorsOptions> configure) => ActorShapes.Verify(_file, configure, typeof(Chosen));

    private string Failure(Action<ReplicatedActorsOptions> configure, params Type[] events) =>
        Assert.Throws<ActorDefinitionException>(() => ActorShapes.Verify(_file, configure, events)).Message;

    public sealed class Counter<TState> : ReplicatedActor<TState>
        where TState : class
    {
        public void Handle(Choose choose) => State = NewState();
    }
}
