using Akka.Hosting;
using Raft.Actors.Backups;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Sqlite;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Processes;
using Raft.Host.Tests.Storage.Services;
using Raft.ReplicatedActors;
using Xunit;

namespace Raft.Host.Tests.Services;

/// <summary>Backup, restore and recovery of all groups of a service.</summary>
#pragma warning disable CA1001 // xunit calls DisposeAsync.
public sealed class ServiceBackupTests : IAsyncLifetime
#pragma warning restore CA1001
{
    private const int Coins = 20;

    private readonly Shop _shop = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _shop.DisposeAsync();

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_restore_has_all_groups_and_each_message_that_was_under_way_once()
    {
        var file = _shop.PathOf("shop.backup");
        await _shop.StartAsync("n1", "n2");
        await _shop.CreateAsync("tenant");
        await Task.WhenAll(Enumerable.Range(0, Coins).Select(i => _shop.Actors.Get<Till>("first").AskAsync(new Pass(40 + i))));

        var taken = await _shop.RunAsync("backup", file);
        Assert.Contains("holds all groups (4)", taken.EndedWith(0).Output, StringComparison.Ordinal);
        var before = await _shop.StatusesAsync();
        await _shop.StopAsync();
        _shop.Lose("n1", "n2");
        var advice = await CommandLine.ExpectAsync(
            ExitCode.Done, ["restore", file, "--data", _shop.PathOf("n1"), "--members", "n1,n2"]);
        await _shop.StartAsync("n1", "n2");

        Assert.Contains("If Raft:ClusterId is set", advice, StringComparison.Ordinal);
        Assert.Contains("Only if the service sets Raft:Api:IssueTokens: a token", advice, StringComparison.Ordinal);
        await _shop.HasVotersAsync(groups: 4, "n1,n2");
        Assert.Equal("tenant", await _shop.NameInAsync("tenant"));
        await Eventually.GetAsync(CountAsync, coins => coins >= Coins);
        await _shop.Actors.Get<Till>("first").AskAsync(new Pass(60));
        Assert.Equal(Coins + 1, await Eventually.GetAsync(CountAsync, coins => coins > Coins));
        Assert.All(await _shop.StatusesAsync(), (after, i) =>
            Assert.True(after.CommitIndex.Value > before[i].CommitIndex.Value + int.MaxValue));
    }

    [Theory, Trait(Lane.Name, Lane.Soak)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task One_node_continues_all_groups_once_although_the_recovery_stays_in_place(bool byCommand)
    {
        await _shop.StartAsync("n1", "n2");
        await _shop.CreateAsync("tenant");
        await _shop.Actors.Get<Till>("0").AskAsync(new Pass(0));
        await _shop.HasVotersAsync(groups: 4, "n1,n2");
        var former = (await _shop.StatusesAsync()).Select(status => status.ClusterId).ToArray();
        await _shop.StopAsync();
        _shop.Lose("n2");

        if (byCommand) await RecoverByCommandAsync();
        else _shop.Options = raft => raft.Recovery = JournalService.Recovery("rescue", former) with { Others = [new("n2")] };
        await _shop.StartAsync("n1", "n2");

        await _shop.HasVotersAsync(groups: 4, "n1,n2");
        Assert.Equal(("tenant", 1), (await _shop.NameInAsync("tenant"), await CountAsync()));
        await _shop.CreateAsync("later");
        var recovered = (await _shop.StatusesAsync()).Select(status => status.ClusterId).ToArray();
        Assert.Empty(recovered.Intersect(former));
        await _shop.StopAsync();
        await _shop.StartAsync("n1", "n2");
        await _shop.HasVotersAsync(groups: 5, "n1,n2");
        Assert.Equal(recovered, (await _shop.StatusesAsync()).Select(status => status.ClusterId));
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task Each_group_keeps_its_configured_id_through_a_recovery_and_a_restore()
    {
        var file = _shop.PathOf("shop.backup");
        _shop.More = akka => akka.AddHocon(
            $"raft.groups {{ tills-0.cluster-id = east, tills-1.cluster-id = {new string('w', 64)} }}", HoconAddMode.Prepend);
        await _shop.StartAsync("n1", "n2");
        await _shop.Actors.Get<Till>("0").AskAsync(new Pass(0));
        await _shop.HasVotersAsync(groups: 3, "n1,n2");
        await _shop.StopAsync();
        _shop.Lose("n2");

        await CommandLine.ExpectAsync(ExitCode.Done, ["recover", "--data", _shop.PathOf("n1"), "--members", "n1,n2", "--yes"]);
        await _shop.StartAsync("n1", "n2");
        await _shop.HasVotersAsync(groups: 3, "n1,n2");
        (await _shop.RunAsync("backup", file)).EndedWith(0);
        await _shop.StopAsync();
        _shop.Lose("n1");
        string[] restore = ["restore", file, "--data", _shop.PathOf("n1"), "--members", "n1"];
        var runner = InProcessRunner.Instance;
        await runner.ExpectAsync(ExitCode.Done, restore, new() { ["RAFT_CLUSTER_ID"] = "east" });
        await _shop.StartAsync("n1");

        await _shop.HasVotersAsync(groups: 3, "n1");
        Assert.Equal(1, await CountAsync());
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_restore_in_code_refuses_damage_continues_after_a_cut_and_never_overwrites()
    {
        await _shop.StartAsync("n1");
        await _shop.Actors.Get<Till>("0").AskAsync(new Pass(0));
        await _shop.HasVotersAsync(groups: 3, "n1");
        using var backup = new MemoryStream();
        await (await _shop["n1"].OpenBackupAsync()).CopyToAsync(backup);
        await _shop.StopAsync();
        var bytes = backup.ToArray();
        await using (var used = await OpenAsync())
            await Assert.ThrowsAsync<IOException>(() => used.RestoreAsync(new MemoryStream(bytes), ["n1"]));
        _shop.Lose("n1");

        await using (var node = await OpenAsync())
        {
            await Assert.ThrowsAsync<InvalidDataException>(() => node.RestoreAsync(new MemoryStream(bytes[..^1]), ["n1"]));
            Assert.Contains("no cluster", await WhyDownAsync(node), StringComparison.Ordinal);
            await Assert.ThrowsAsync<IOException>(() => node.RestoreAsync(new FailingAgain(bytes), ["n1"]));
            Assert.Contains("cut off", await WhyDownAsync(node), StringComparison.Ordinal);
            var cluster = await node.RestoreAsync(new MemoryStream(bytes), ["n1"]);
            Assert.Equal(cluster, await node.RestoreAsync(new MemoryStream(bytes), ["n1"]));
            await Assert.ThrowsAsync<IOException>(() => node.RestoreAsync(new MemoryStream(bytes), ["n1", "n2"]));
            Assert.Equal(cluster, (await node.GetStatusAsync("tills-1")).ClusterId);
        }

        await _shop.StartAsync("n1");
        Assert.Equal(1, await CountAsync());
        for (var at = 0; at < 40; at++)
        {
            byte[] damaged = [.. bytes[..at], (byte)(bytes[at] ^ 1), .. bytes[(at + 1)..]];
            await Assert.ThrowsAsync<InvalidDataException>(() => RaftServiceBackup.VerifyAsync(new MemoryStream(damaged)));
        }
    }

    [Fact]
    public async Task The_backup_of_one_group_keeps_its_format_and_is_restored_under_its_name()
    {
        var (file, folder) = (_shop.PathOf("one.backup"), _shop.PathOf("restored"));
        await _shop.StartAsync("n1");
        await _shop.HasVotersAsync(groups: 3, "n1");

        var taken = await CommandLine.ExpectAsync(ExitCode.Done, ["backup", file, "--node", _shop.Url("/one")]);
        await CommandLine.ExpectAsync(0, ["restore", file, "--data", folder, "--members", "n7", "--group", "tills-0"]);

        Assert.Contains("only one of 3 groups", taken, StringComparison.Ordinal);
        await using (var old = File.OpenRead(file)) await RaftBackup.VerifyAsync(old);
        var shown = await CommandLine.ExpectAsync(ExitCode.Done, ["recover", "--data", folder]);
        Assert.Matches(@"n7 has these groups:\s+tills-0: cluster \w+, voters n7;", shown);
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task The_backup_of_one_group_without_its_name_is_refused_with_the_option_that_it_needs()
    {
        var (file, folder) = (_shop.PathOf("one.backup"), _shop.PathOf("restored"));
        await _shop.StartAsync("n1");
        await _shop.Actors.Get<Till>("0").AskAsync(new Pass(0));
        await CommandLine.ExpectAsync(ExitCode.Done, ["backup", file, "--node", _shop.Url("/one")]);

        var refused = await CommandLine.ExpectAsync(ExitCode.Failed, ["restore", file, "--data", folder, "--members", "n1"]);

        Assert.True(refused.Contains("add --group with the group's name", StringComparison.Ordinal), refused);
        Assert.DoesNotContain("did not become leader", refused, StringComparison.Ordinal);
        Assert.False(Directory.Exists(folder));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task After_the_restore_of_one_group_only_the_groups_that_are_listed_begin_empty()
    {
        var file = _shop.PathOf("one.backup");
        await _shop.StartAsync("n1");
        await _shop.Actors.Get<Till>("0").AskAsync(new Pass(0));
        await CommandLine.ExpectAsync(ExitCode.Done, ["backup", file, "--node", _shop.Url("/one")]);
        await _shop.StopAsync();
        _shop.Lose("n1");
        await CommandLine.ExpectAsync(
            ExitCode.Done, ["restore", file, "--data", _shop.PathOf("n1"), "--members", "n1", "--group", "tills-0"]);
        async Task StartAsync(string empty)
        {
            await _shop.StopAsync();
            _shop.More = akka => akka.AddHocon($"raft.empty-groups = \"{empty}\"", HoconAddMode.Prepend);
            await _shop.StartAsync("n1");
        }

        var unlisted = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync(""));
        var partly = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync("system"));

        Assert.Contains("so system, tills-1 would begin empty", unlisted.Message, StringComparison.Ordinal);
        Assert.Contains("set raft.empty-groups to system,tills-1 ", partly.Message, StringComparison.Ordinal);
        await StartAsync("system,tills-1");
        await _shop.HasVotersAsync(groups: 3, "n1");
        await StartAsync("");
        await _shop.HasVotersAsync(groups: 3, "n1");
    }

    [Fact]
    public async Task A_service_does_not_start_on_a_restore_that_was_cut_off_or_with_a_recovery_that_would_repeat()
    {
        Directory.CreateDirectory(_shop.PathOf("n1/restore.unfinished"));

        var cutOff = await Assert.ThrowsAsync<RaftConfigurationException>(OpenAsync);
        var repeating = await Assert.ThrowsAsync<RaftConfigurationException>(() => RaftOfflineNode.OpenAsync(
            "shop", "n1", akka => akka.WithRaft<KeyValueStore>("a", raft => raft.Recovery = new(new("new"), []))));

        Assert.Contains("was cut off", cutOff.Message, StringComparison.Ordinal);
        Assert.Contains("Recovery needs Node", repeating.Message, StringComparison.Ordinal);
    }

    private async Task RecoverByCommandAsync()
    {
        string[] recover = ["recover", "--data", _shop.PathOf("n1")];
        var shown = await CommandLine.ExpectAsync(ExitCode.Done, recover);
        Assert.Matches(@"(?s)system: cluster.*tenant\.\d+: cluster.*tills-0: .*tills-1: .*Nothing was changed", shown);
        for (var time = 0; time < 2; time++)
            await CommandLine.ExpectAsync(ExitCode.Done, [.. recover, "--members", "n1,n2", "--yes"]);
    }

    private Task<int> CountAsync() => _shop.Actors.Get<Till>("0").AskAsync(new CountCoins());

    private Task<RaftOfflineNode> OpenAsync() => RaftOfflineNode.OpenAsync(
        "shop", "n1", akka => akka.AddHocon(Shop.Quiet, HoconAddMode.Append).WithSqliteJournal(_shop.PathOf("n1")));

    private static async Task<string> WhyDownAsync(RaftOfflineNode node) =>
        (await Assert.ThrowsAsync<NodeDownException>(() => node.GetStatusAsync("tills-1"))).Message;

    /// <summary>A backup whose second group can't be read a second time.</summary>
    private sealed class FailingAgain(byte[] bytes) : MemoryStream(bytes)
    {
        private int _seeks;

        public override long Position
        {
            get => base.Position;
            set => base.Position = ++_seeks < 2 ? value : throw new IOException("The disk is gone.");
        }
    }
}
