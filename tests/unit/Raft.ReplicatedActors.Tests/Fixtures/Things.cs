using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Tests.Shapes;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Fixtures;

/// <summary>An actor whose handlers are the functions of a test.</summary>
internal sealed class Scripted<TState>(Scripts scripts) : ReplicatedActor<TState>
    where TState : class
{
    /// <summary>The assignment creates the actor, whatever the script sets.</summary>
    public string Handle(RunCommand run, ActorContext context)
    {
        var state = State;
        return JsonSerializer.Serialize(scripts(run.Script)(State = state, context));
    }

    public string Handle(RunQuery run, ActorContext context) => JsonSerializer.Serialize(scripts(run.Script)(State, context));
}

internal delegate Func<object, ActorContext, object?> Scripts(int number);

internal sealed record RunCommand(int Script) : ICommand<string>;

internal sealed record RunQuery(int Script) : IQuery<string>;

/// <summary>A build of a service with one kind of actors, which are named Thing whatever their state is.</summary>
internal sealed class Things<TState>
    where TState : class
{
    private readonly List<Func<object, ActorContext, object?>> _scripts = [];

    public Things(int groups = 1, Action<ReplicatedActorsOptions>? configure = null, HeapBudget? heap = null)
    {
        void Configure(ReplicatedActorsOptions actors)
        {
            actors.Add<Scripted<TState>>("Thing").Groups = groups;
            configure?.Invoke(actors);
        }

        Groups = new Bank[groups];
        for (var group = 0; group < groups; group++)
        {
            var services = new ServiceCollection().AddSingleton(new Scripts(script => _scripts[script]));
            (Groups[group] = new Bank(Configure, decides: true, services: services, groups: Groups, heap: heap)).Dispose();
        }
    }

    public Bank[] Groups { get; }

    public Bank Bank => Groups[0];

    public ActorStore Store => Bank.Machine.Store;

    public StateSet<ActorHandle<Scripted<TState>>, TState> All => Bank.Actors.States<Scripted<TState>, TState>();

    public Task Begin(string name, Action<TState> change) => Send(name, (state, _) => change(state));

    public void Change(string name, Action<TState> change) => Deployments.Now(Send(name, (state, _) => change(state)));

    public void Delete(string name) => Deployments.Now(Send(name, (_, context) => context.Delete()));

    /// <summary>Returns the answer of a query as JSON.</summary>
    public Task<string> BeginRead(string name, Func<TState, object?> read)
    {
        _scripts.Add((state, _) => read((TState)state));
        return Bank.Actors.Get<Scripted<TState>>(name).AskAsync(new RunQuery(_scripts.Count - 1));
    }

    public string Read(string name, Func<TState, object?> read) => Deployments.Now(BeginRead(name, read));

    /// <summary>Returns the names that a search finds, with spaces between them.</summary>
    public string Find<TActor>(Func<StateSet<ActorHandle<Scripted<TState>>, TState>, StateQuery<TActor, TState>> of) =>
        string.Join(' ', Deployments.Now(of(All).Select(found => found.Name).ToListAsync().AsTask()));

    /// <summary>Returns another build that leads the same data, which it has got as a snapshot.</summary>
    public Things<TNext> Deploy<TNext>(Action<ReplicatedActorsOptions>? configure = null, bool holdsCommits = false)
        where TNext : class
    {
        var next = new Things<TNext>(Groups.Length, configure);
        next.Bank.Node.HoldsCommits = holdsCommits;
        Bank.Now += TimeSpan.FromSeconds(1);
        foreach (var (leader, former) in next.Groups.Zip(Groups)) leader.TakeOver(former);
        return next;
    }

    public void Pass(TimeSpan time)
    {
        Bank.Now += time;
        Bank.Node.Run();
    }

    private Task<string> Send(string name, Action<TState, ActorContext> run)
    {
        _scripts.Add((state, context) =>
        {
            run((TState)state, context);
            return null;
        });
        return Bank.Actors.Get<Scripted<TState>>(name).AskAsync(new RunCommand(_scripts.Count - 1));
    }
}

internal static class Fails
{
    public static void With<TException>(string part, Action action)
        where TException : Exception =>
        Assert.Contains(part, Assert.Throws<TException>(action).Message, StringComparison.Ordinal);
}
