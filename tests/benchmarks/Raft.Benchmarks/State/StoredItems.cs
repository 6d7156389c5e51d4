using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Clients;
using Raft.Actors.Hosting;
using Raft.Actors.Persistence;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Benchmarks.Journals;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;

namespace Raft.Benchmarks.State;

/// <summary>Items of random bytes in one group of one of the three state machines, or in a peer.</summary>
internal abstract class StoredItems
{
    public const int KeyBytes = 1000;

    /// <summary>The state of an actor or a grain is JSON, in which these take a kilobyte.</summary>
    public const int NoteBytes = 750;

    /// <summary>The kind of the peer for events.</summary>
    public const string SqlEvents = "PostgreSQL";

    public static readonly string[] Kinds = ["events", "actors", "keys"];

    /// <summary>The size of an item.</summary>
    public virtual int Bytes => KeyBytes;

    public IServiceProvider Services { get; set; } = null!;

    protected ActorSystem System => field ??= Services.GetRequiredService<ActorSystem>();

    public static StoredItems Of(string kind) => kind switch
    {
        "events" => new Events(),
        "actors" => new Documents(),
        SqlEvents => new EventsInPostgres(),
        NoteGrains.Name => new NoteGrains(),
        _ => new Keys(),
    };

    public abstract void AddTo(HostApplicationBuilder builder, StatePlace place);

    public abstract Task CreateAsync(int item);

    /// <summary>Writes a kilobyte to an item that exists.</summary>
    public virtual Task ChangeAsync(int item) => CreateAsync(item);

    /// <returns>Whether the item exists.</returns>
    public abstract Task<bool> ReadAsync(int item);

    public abstract Task DeleteAsync(int item);

    public static byte[] RandomBytes(int length = KeyBytes)
    {
        var bytes = new byte[length];
        Random.Shared.NextBytes(bytes);
        return bytes;
    }

    public static string NameOf(int item) => $"item-{item:D9}";

    private sealed class Keys : StoredItems
    {
        private KeyValueClient Store => field ??= new KeyValueClient(RaftGroups.Get(System).GetClient());

        public override void AddTo(HostApplicationBuilder builder, StatePlace place) =>
            place.AddRaft(builder, (akka, join) => akka.WithRaft("keys", join, _ => new KeyValueStore()));

        public override Task CreateAsync(int item) => Store.PutAsync(NameOf(item), RandomBytes(), WriteCondition.None);

        public override async Task<bool> ReadAsync(int item) => (await Store.GetAsync(NameOf(item))).Value is not null;

        public override Task DeleteAsync(int item) => Store.DeleteAsync(NameOf(item), WriteCondition.None);
    }

    private sealed class Documents : StoredItems
    {
        private IActorClient Client => field ??= Services.GetRequiredService<IActorClient>();

        public override void AddTo(HostApplicationBuilder builder, StatePlace place)
        {
            place.AddRaft(builder, (akka, join) => akka.WithReplicatedActors("documents", actors =>
            {
                (actors.Groups, actors.Raft) = (1, join);
                actors.Add<Note>();
            }));
            builder.Services.AddReplicatedActors();
        }

        public override Task CreateAsync(int item) =>
            Client.Get<Note>(NameOf(item)).AskAsync(new Rewrite(RandomBytes(NoteBytes)));

        public override async Task<bool> ReadAsync(int item) =>
            await Client.Get<Note>(NameOf(item)).AskAsync(new GetLength()) > 0;

        public override Task DeleteAsync(int item) => Client.Get<Note>(NameOf(item)).AskAsync(new Rewrite([]));
    }

    /// <summary>An item is a persistent actor, which is started for each request, and recovers only to be read.</summary>
    private class Events : StoredItems
    {
        private const int PerItem = 20;

        private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

        public override int Bytes => PerItem * KeyBytes;

        public override void AddTo(HostApplicationBuilder builder, StatePlace place) => place.AddRaft(
            builder,
            (akka, join) => akka.WithRaftPersistence(persistence => (persistence.Groups, persistence.Raft) = (1, join)));

        public override Task CreateAsync(int item) => AskAsync(item, PerItem);

        public override Task ChangeAsync(int item) => AskAsync(item, 1);

        public override async Task<bool> ReadAsync(int item) => await AskAsync(item, 0) > 0;

        public override Task DeleteAsync(int item) => AskAsync(item, -1);

        private Task<int> AskAsync(int item, int events) =>
            System.ActorOf(Props.Create<Entity>(NameOf(item), events)).Ask<int>(events, Timeout);
    }

    private sealed class EventsInPostgres : Events
    {
        public override void AddTo(HostApplicationBuilder builder, StatePlace place) =>
            builder.Services.AddAkka("benchmark", akka => akka.WithDefaultSqlPlugins(place.Data));
    }

    /// <summary>Persists so many events, recovers if that is 0, or deletes all if it is negative. Then it stops.</summary>
    private sealed class Entity(string id, int events) : UntypedPersistentActor
    {
        private IActorRef _asker = ActorRefs.Nobody;
        private int _recovered;

        public override string PersistenceId => id;

        public override Recovery Recovery => new(SnapshotSelectionCriteria.None, long.MaxValue, events == 0 ? long.MaxValue : 0);

        protected override void OnRecover(object message) => _recovered += message is byte[]? 1 : 0;

        protected override void OnCommand(object message)
        {
            if (message is not int)
            {
                Context.Stop(Self);
                return;
            }

            _asker = Sender;
            if (events < 0) DeleteMessages(LastSequenceNr);
            else if (events > 0) PersistAll([.. Enumerable.Range(0, events).Select(_ => RandomBytes())], (byte[] _) => { });
            if (events >= 0) DeferAsync(message, _ => Context.Stop(Self));
        }

        protected override void PostStop()
        {
            _asker.Tell(_recovered);
            base.PostStop();
        }
    }
}

/// <summary>Replaces the text of a note, or deletes the note if the new text is empty.</summary>
internal sealed record Rewrite(byte[] Text) : ICommand<int>;

internal sealed record GetLength : IQuery<int>;

internal sealed record NoteState(byte[]? Text = null);

internal sealed class Note : ReplicatedActor<NoteState>
{
    public int Handle(Rewrite rewrite)
    {
        if (rewrite.Text.Length == 0) Context.Delete();
        else State = new NoteState(rewrite.Text);
        return rewrite.Text.Length;
    }

    public int Handle(GetLength query) => State.Text?.Length ?? 0;
}
