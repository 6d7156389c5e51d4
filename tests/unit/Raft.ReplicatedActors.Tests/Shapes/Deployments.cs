using System.Text;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Shapes;

/// <summary>A group of customers whose build is replaced, each time by way of a snapshot.</summary>
internal sealed class Deployments : IDisposable
{
    private readonly List<Bank> _builds = [];

    /// <param name="isEarlierRelease">Whether the first build has members that record no shapes.</param>
    public Deployments(bool isEarlierRelease = false)
    {
        _builds.Add(new Bank(actors => actors.Add<FirstCustomer>(), decides: true));
        if (isEarlierRelease) First.Node.MembersFormat = 0;
    }

    public Bank First => _builds[0];

    public Bank Bank => _builds[^1];

    public static T Now<T>(Task<T> call)
    {
        Assert.True(call.IsCompleted);
        return call.GetAwaiter().GetResult();
    }

    public void Deploy<TActor>(Action<ReplicatedActorsOptions>? configure = null, bool isEarlierRelease = false)
        where TActor : ReplicatedActor
    {
        var bank = new Bank(actors => (configure ?? (_ => { }))(actors.Add<TActor>()), decides: true) { Now = Bank.Now };
        if (isEarlierRelease) bank.Node.MembersFormat = 0;
        bank.Node.Outbox.Restore([.. Bank.Node.Outbox.All], isFirst: true);
        bank.Restart(from: Bank);
        _builds.Add(bank);
        Pass(ShapeWatch.Delay);
    }

    public void Pass(TimeSpan time)
    {
        Bank.Now += time;
        Bank.Node.Run();
    }

    public int Gain<TActor>(int points, string name = "ann")
        where TActor : ReplicatedActor => Now(Bank.Actors.Get<TActor>(name).AskAsync(new Gain(points)));

    public string Show<TActor>(string name = "ann")
        where TActor : ReplicatedActor => Now(Bank.Actors.Get<TActor>(name).AskAsync(new Show()));

    public void Tell<TActor>(ICommand command, string name = "ann")
        where TActor : ReplicatedActor
    {
        var told = Bank.Actors.Get<TActor>(name).TellAsync(command);
        Assert.True(told.IsCompleted);
        told.GetAwaiter().GetResult();
    }

    public string? Stored(string name = "ann") => Bank.Machine.Actors.Where(actor => actor.Key == $"Customer/{name}")
        .Select(actor => Encoding.UTF8.GetString(actor.Record.State.Span)).FirstOrDefault();

    public void Dispose() => _builds.ForEach(bank => bank.Dispose());
}
