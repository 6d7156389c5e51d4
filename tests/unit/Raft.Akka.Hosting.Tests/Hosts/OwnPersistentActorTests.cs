using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.StateMachines.KeyValue;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>The application's persistent actors, in a service without <c>AddPersistence</c>.</summary>
public sealed class OwnPersistentActorTests : IDisposable
{
    private readonly TempFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task One_gets_the_journal_of_its_node_only_by_naming_it()
    {
        await using var service = await Service.StartAsync(_root, raft => raft.AddStateMachine<KeyValueStore>("keys"));
        Task<string> RecoverAsync(string plugin)
        {
            var outcome = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
            service.Get<ActorSystem>().ActorOf(Props.Create(() => new Diary(plugin, outcome)));
            return outcome.Task.WaitAsync(TimeSpan.FromMinutes(1));
        }

        Assert.Contains("AddPersistence", await RecoverAsync(""), StringComparison.Ordinal);
        Assert.Equal("recovered", await RecoverAsync("akka.persistence.journal.sql"));
    }

    private sealed class Diary : UntypedPersistentActor
    {
        private readonly TaskCompletionSource<string> _outcome;

        public Diary(string plugin, TaskCompletionSource<string> outcome) =>
            (JournalPluginId, SnapshotPluginId, _outcome) = (plugin, "akka.persistence.no-snapshot-store", outcome);

        public override string PersistenceId => "diary";

        protected override void OnRecover(object message) => _outcome.TrySetResult("recovered");

        protected override void OnRecoveryFailure(Exception reason, object? message = null) =>
            _outcome.TrySetResult(reason.Message);

        protected override void OnCommand(object message) => Unhandled(message);
    }
}
