using System.Buffers;
using System.Text;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Tests.Fixtures;
using Raft.ReplicatedActors.Upgrades;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>What becomes of programs and replicas of db5aba17 that the version upgrade finds imperfect.</summary>
public sealed class UpgradeTests : IDisposable
{
    private readonly List<(string Key, ActorRecord Record)> _replaced = [];
    private readonly Bank _old = new(options => options.Add<Jar>(), decides: true);

    public UpgradeTests() => _old.Node.PassCommands();

    public void Dispose() => _old.Dispose();

    [Fact]
    public void A_cache_in_a_field_is_replayed_and_fails_its_command_after_the_upgrade()
    {
        Tell("ann", new Cache());

        Upgrade();
        _old.Restart();

        Assert.Contains("[NotStored]", FailureOf("ann", new Cache()), StringComparison.Ordinal);
        Assert.Equal(1, CountOf("ann"));
    }

    [Fact]
    public void In_a_new_group_such_a_cache_fails_its_command()
    {
        _old.Node.FailOver();

        Assert.Contains("[NotStored]", FailureOf("ann", new Cache()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_state_that_loses_data_is_replayed_and_fails_its_command_only_after_the_upgrade()
    {
        Tell("ann", new Put(1));
        Tell("ann", new Hide());

        Upgrade();

        Assert.Contains("State.Any", FailureOf("ann", new Hide()), StringComparison.Ordinal);
    }

    [Fact]
    public void Replicas_that_differ_get_the_leaders_actors_without_any_command_and_are_compared_from_then_on()
    {
        foreach (var (name, count) in new[] { ("other", 1), ("missing", 2), ("surplus", 3), ("same", 4) })
            Tell(name, new Put(count));
        Upgrade();
        Assert.NotEqual(BytesOf(_old.Machine.Capture()), BytesOf(Follower().Capture()));

        Resync();

        Assert.Equal(BytesOf(_old.Machine.Capture()), BytesOf(Follower().CaptureCanonical()!));
        Assert.Equal(["Jar/other", "Jar/surplus"], _replaced.Select(copy => copy.Key));
        Assert.Contains(":10,", Encoding.UTF8.GetString(_replaced[0].Record.State.Span), StringComparison.Ordinal);
        var entries = _old.Node.Log.Count;
        Resync();
        Assert.Equal(entries, _old.Node.Log.Count);
    }

    [Fact]
    public void A_copy_that_an_actors_first_decision_replaces_is_reported_only_if_it_differed()
    {
        foreach (var (name, count) in new[] { ("changed", 1), ("deleted", 1), ("surplus", 3), ("same", 4) })
            Tell(name, new Put(count));
        Upgrade();

        foreach (var (name, count) in new[] { ("changed", 5), ("deleted", 3), ("surplus", 5), ("same", 5), ("new", 5) })
            Tell(name, new Put(count));

        Follower();
        Assert.Equal(["Jar/changed", "Jar/deleted", "Jar/surplus"], _replaced.Select(copy => copy.Key));
    }

    [Fact]
    public void A_copy_that_the_leaders_snapshot_replaces_is_reported_too()
    {
        foreach (var (name, count) in new[] { ("other", 1), ("surplus", 3), ("same", 4) }) Tell(name, new Put(count));
        var follower = Follower();
        Upgrade();

        follower.RestoreFrom(_old);

        Assert.Equal(["Jar/other", "Jar/surplus"], _replaced.Select(copy => copy.Key));
    }

    [Fact]
    public void A_leader_that_the_replicas_have_not_confirmed_holds_commands_and_asks_again_instead_of_upgrading()
    {
        Tell("ann", new Put(1));
        _old.Node.IsConfirmed = false;
        Upgrade();
        var first = _old.Machine.ComparesAt;
        Assert.NotNull(_old.Machine.CaptureCanonical());

        var held = Send("ann", new Put(1));
        _old.Now += LeaderUpgrade.ReportDelay;
        _old.Node.Run();

        Assert.Equal((false, false, first + 1), (held.IsCompleted, _old.Machine.LogsDecisions, _old.Machine.ComparesAt));
        Assert.Equal(1, _old.UpgradeWaits);
        Confirm();
        Assert.Equal((true, true, 2), (held.IsCompletedSuccessfully, _old.Machine.LogsDecisions, CountOf("ann")));
    }

    [Fact]
    public void A_later_leader_neither_decides_nor_aligns_until_the_replicas_have_confirmed_it()
    {
        Tell("ann", new Put(1));
        _old.Node.MembersFormat = 0;
        Upgrade();
        _old.Node.IsConfirmed = false;
        _old.Restart();

        var waiting = Send("ann", new Put(1));
        Resync();

        Assert.Equal((false, _old.Node.Log[^1].Index), (waiting.IsCompleted, _old.Machine.ComparesAt));
        Confirm();
        Assert.True(waiting.IsCompletedSuccessfully);
    }

    [Fact]
    public void A_new_leader_goes_on_with_the_alignment_of_large_actors_after_a_restart()
    {
        foreach (var name in new[] { "a", "b", "c" }) Tell(name, new Fill(400_000));
        Tell("c", new Put(1));
        Upgrade();
        Resync();
        _old.Restart();
        Resync();
        Assert.NotEqual(BytesOf(_old.Machine.Capture()), BytesOf(Follower().Capture()));

        Resync();

        Assert.Equal(BytesOf(_old.Machine.Capture()), BytesOf(Follower().CaptureCanonical()!));
    }

    [Fact]
    public void The_alignment_undoes_no_decision_that_is_under_way()
    {
        foreach (var name in new[] { "changed", "deleted", "kept" }) Tell(name, new Put(1));
        Upgrade();
        _old.Node.HoldsCommits = true;
        List<Task> underWay = [Send("changed", new Put(1)), Send("deleted", new Put(3))];
        Resync();
        underWay.Add(Send("changed", new Put(1)));

        _old.Node.HoldsCommits = false;
        _old.Node.Run();
        Resync();

        Assert.All(underWay, command => Assert.True(command.IsCompletedSuccessfully));
        Assert.Equal(["Jar/changed", "Jar/kept"], _old.Machine.Actors.Select(actor => actor.Key));
        Assert.Equal(3, CountOf("changed"));
        Assert.Equal(BytesOf(_old.Machine.Capture()), BytesOf(Follower().CaptureCanonical()!));
    }

    private static byte[] BytesOf(IStateCapture capture)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (capture) capture.WriteNext(bytes, int.MaxValue);
        return bytes.WrittenSpan.ToArray();
    }

    private Task Send(string name, ICommand command) => _old.Actors.Get<Jar>(name).TellAsync(command);

    private void Tell(string name, ICommand command) => Assert.True(Send(name, command).IsCompletedSuccessfully);

    private string FailureOf(string name, ICommand command) =>
        Assert.IsType<ActorFailedException>(Send(name, command).Exception?.InnerException).Message;

    private int CountOf(string name) => _old.Actors.Get<Jar>(name).AskAsync(new GetCount()).GetAwaiter().GetResult();

    private void Upgrade() => _old.Node.FailOver();

    private void Confirm()
    {
        _old.Node.IsConfirmed = true;
        _old.Machine.OnReadersChanged();
        _old.Node.Run();
    }

    private void Resync()
    {
        _old.Now += LeaderResync.Interval;
        _old.Node.Run();
    }

    /// <summary>A replica whose handlers were changed too early.</summary>
    private ActorStateMachine Follower()
    {
        var catalog = new ReplicatedActorsOptions { Groups = 1 }.Add<ChangedJar>().ToCatalog();
        var host = new ActorHost { OnReplaced = _replaced.AddRange };
        var follower = new ActorStateMachine(catalog, 10, new RecentCommands(0, () => default), (e, _) => throw e, host);
        foreach (var entry in _old.Node.Log)
            follower.Apply(new CommandContext(entry.Index, entry.Term, entry.Time), entry.Command);
        return follower;
    }

    public sealed record Put(int Count) : ICommand;

    public sealed record Cache : ICommand;

    public sealed record Hide : ICommand;

    public sealed record JarState(int Count = 0, string Text = "", object? Any = null);

    public sealed class Jar : ReplicatedActor<JarState>
    {
        private readonly List<int> _cache = [];

        public void Handle(Put put, ActorContext context)
        {
            State = State with { Count = State.Count + put.Count };
            if (put.Count == 3) context.Delete();
            if (put.Count == 2) context.Remind("again", TimeSpan.FromDays(1), put);
        }

        public void Handle(Fill fill) => State = State with { Text = new string('x', fill.Length) };

        public void Handle(Cache cache) => _cache.Add((State = State with { Count = State.Count + 1 }).Count);

        public void Handle(Hide hide) => State = State with { Any = 7 };

        public int Handle(GetCount query) => State.Count;
    }

    [StoredName(nameof(Jar))]
    public sealed class ChangedJar : ReplicatedActor<JarState>
    {
        public void Handle(Put put, ActorContext context)
        {
            State = State with { Count = put.Count == 1 ? 10 : put.Count };
            if (put.Count == 2) context.Delete();
        }

        public void Handle(Fill fill) => State = State with { Text = new string('x', fill.Length) };
    }
}
