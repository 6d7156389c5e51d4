using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Workers;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Workers;

/// <summary>An async void method that outlives its handler, on the threads of a real process.</summary>
public sealed class LateContextTests
{
    private static readonly ActorCatalog Catalog = new ReplicatedActorsOptions().Add<Careless>().ToCatalog();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Its_use_of_the_context_is_logged_and_does_not_end_the_process(bool isAsynchronous)
    {
        var (ended, logged) = (new TaskCompletionSource(), new TaskCompletionSource<Exception>());
        var runner = new WorkerRunner(maxThreads: 2, endProcess: _ => { });
        await using var services = new ServiceCollection().AddSingleton(ended).BuildServiceProvider();
        var host = new ActorHost { Runner = runner, Services = services };
        var scheduler = new HandlerScheduler(Catalog, host, turns: null!, (failure, _) => logged.SetResult(failure));
        var call = Catalog.KindOf(typeof(Careless)).CallOf(Catalog.Codec, "a", isAsynchronous ? new BeginLater() : new Begin());

        runner.Run(new Job(scheduler, call, ended));

        Assert.IsType<InvalidOperationException>(await logged.Task.WaitAsync(TimeSpan.FromSeconds(30)));
    }

    public sealed record Begin : ICommand;

    public sealed record BeginLater : ICommand;

    public sealed class Careless(TaskCompletionSource ended) : ReplicatedActor<List<int>>
    {
        public void Handle(Begin command, ActorContext context) => DeleteLater(context);

        public Task Handle(BeginLater command, ActorContext context)
        {
            DeleteLater(context);
            return Task.CompletedTask;
        }

        private async void DeleteLater(ActorContext context)
        {
            await ended.Task;
            context.Delete();
        }
    }

    private sealed class Job(HandlerScheduler scheduler, Call call, TaskCompletionSource ended)
        : HandlerJob(scheduler, call, "Careless/a", scheduler.Catalog.FindHandler(call, isCommand: true, 1))
    {
        public override CommandContext NewCommandContext() => throw new NotSupportedException();

        protected override Handled Succeed(ReplicatedActor actor, ActorContext? context, ReadOnlyMemory<byte> result) =>
            new(Outcomes.Done(result));

        protected override void End(Handled handled, ActorInstance? instance) => ended.SetResult();
    }
}
