using Akka.Hosting;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Remote;
using Raft.Actors.Sqlite;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Xunit;

namespace Raft.Host.Tests.Services;

/// <summary>A service whose groups sign their logs.</summary>
#pragma warning disable CA1001 // xunit calls DisposeAsync.
public sealed class SignedServiceTests : IAsyncLifetime
#pragma warning restore CA1001
{
    private readonly Shop _shop = new();

    private Dictionary<string, string> Variables =>
        new() { ["RAFT_CERTS"] = _shop.PathOf("certs"), ["RAFT_CLUSTER"] = "shop", ["RAFT_SIGN_LOG"] = "1" };

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _shop.DisposeAsync();

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task Receipts_backups_and_folders_of_all_groups_are_verified_and_a_restore_signs_again()
    {
        var (backup, receipt) = (_shop.PathOf("shop.backup"), _shop.PathOf("receipt.json"));
        RaftCertificates.Issue(_shop.PathOf("ca"), "shop", "n1", _shop.PathOf("certs"));
        _shop.More = Sign;
        await _shop.StartAsync("n1");
        await _shop.CreateAsync("tenant");
        var index = (await _shop.StatusesAsync())[^1].CommitIndex;
        var printed = await _shop.RunAsync("receipt", $"{index}", "--group", "tenant");
        await File.WriteAllTextAsync(receipt, printed.EndedWith(0).Output);
        (await _shop.RunAsync("backup", backup)).EndedWith(0);
        await _shop.StopAsync();

        Assert.Matches($"n1 signed that entry {index} ", await RunAsync("verify", receipt, "--signers", "1"));
        Assert.Matches("(?s)system: n1.*tills-0: n1.*tills-1: n1.*tenant", await RunAsync("verify", backup));
        Assert.Matches("(?s)system: n1.*tenant.*tills-0: n1.*tills-1: n1", await RunAsync("verify", _shop.PathOf("n1")));

        await RunAsync("restore", backup, "--data", _shop.PathOf("copy"), "--members", "n1");
        Assert.Contains("match their signatures", await RunAsync("verify", _shop.PathOf("copy")), StringComparison.Ordinal);
        _shop.Lose("n1");
        await using (var file = File.OpenRead(backup))
        await using (var node = await RaftOfflineNode.OpenAsync(
            "shop", "n1", akka => Sign(akka.WithSqliteJournal(_shop.PathOf("n1")))))
        {
            Assert.Equal(4, (await node.VerifyAsync(file)).Count);
            file.Position = 0;
            await node.RestoreAsync(file, ["n1"]);
            Assert.Equal("n1", (await node.GetStatusAsync("system")).NodeId.Value);
        }

        await _shop.StartAsync("n1");
        Assert.Equal("tenant", await _shop.NameInAsync("tenant"));

        RaftCertificates.Issue(_shop.PathOf("other-ca"), "shop", "n1", _shop.PathOf("other"));
        var foreign = await CommandLine.ExpectAsync(
            ExitCode.Failed, ["verify", _shop.PathOf("copy"), "--certs", _shop.PathOf("other")], Variables);
        Assert.Contains("group system: the journal of n1 fails verification", foreign, StringComparison.Ordinal);
        await using var forged = File.OpenRead(backup);
        await using var other = await RaftOfflineNode.OpenAsync("shop", "n1", akka => akka
            .WithSqliteJournal(_shop.PathOf("copy")).WithRaftTls(_shop.PathOf("other"), tls => tls.SignLog = true));
        await Assert.ThrowsAsync<InvalidDataException>(() => other.VerifyAsync(forged));
        var refused = await Assert.ThrowsAsync<NodeDownException>(() => other.GetStatusAsync("system"));
        Assert.Contains("fails verification", refused.Message, StringComparison.Ordinal);
    }

    private Task<string> RunAsync(params string[] args) => CommandLine.ExpectAsync(ExitCode.Done, args, Variables);

    private void Sign(AkkaConfigurationBuilder akka) =>
        akka.WithRaftTls(_shop.PathOf("certs"), tls => tls.SignLog = true);
}
