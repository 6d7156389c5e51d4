using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Processes;
using Xunit;

namespace Raft.Host.Tests.Stores;

/// <summary>Nodes whose keys are in RocksDB, and what can happen to its files.</summary>
public sealed class StateStoreTests : IDisposable
{
    private const int Keys = 6;

    private readonly TempFolder _data = new();
    private readonly int _port = RaftProcess.FreePorts(2);

    private string Url => $"http://127.0.0.1:{_port}";

    public void Dispose() => _data.Dispose();

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_state_moves_into_a_store_by_itself_and_back_into_the_journal_on_request()
    {
        await using (await StartAloneAsync("off")) await FillAsync(Url, Url);
        Assert.False(Directory.Exists(StoresOf("n1")));

        await using (await StartAloneAsync("auto"))
        {
            await AssertWholeAsync(Url);
            await Eventually.TrueAsync(() => Directory.Exists(StoresOf("n1")) && RowFilesOf("n1").Length > 0);
            await CommandLine.WhenServedAsync("snapshot", "--node", Url);
        }

        await using (await StartAloneAsync("cache")) await CommandLine.WhenServedAsync("snapshot", "--node", Url);
        Directory.Delete(StoresOf("n1"), recursive: true);
        await using (await StartAloneAsync("off")) await AssertWholeAsync(Url);
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task Plenty_of_memory_does_not_keep_a_large_state_out_of_the_store_until_a_snapshot()
    {
        await using var node = await StartAloneAsync("auto");
        var value = new string('v', 250_000);

        for (var key = 0; key < 70; key++) await CommandLine.WhenServedAsync("kv", "put", $"k{key}", value, "--node", Url);

        await Eventually.TrueAsync(() => Directory.Exists(StoresOf("n1")) && RowFilesOf("n1").Length > 0);
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_sole_voter_without_its_store_refuses_to_start_and_a_backup_from_that_store_restores_it()
    {
        var backup = _data.File("backup");
        await using (await StartAloneAsync("auto"))
        {
            await FillAsync(Url, Url);
            await CommandLine.ExpectAsync(0, ["backup", backup, "--node", Url]);
        }

        Directory.Delete(StoresOf("n1"), recursive: true);
        var refusal = await CommandLine.ExpectAsync(ExitCode.Failed, ["node"], Alone("auto"));
        Assert.Contains("its state store can't be used, because it is missing", refusal, StringComparison.Ordinal);

        Directory.Delete(_data.File("n1"), recursive: true);
        await CommandLine.ExpectAsync(0, ["restore", backup, "--data", _data.File("n1"), "--members", "n1"], Alone("auto"));
        await using (await StartAloneAsync("auto")) await AssertWholeAsync(Url);
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_node_whose_store_is_deleted_or_has_a_flipped_bit_is_refilled_by_the_leader()
    {
        await using var cluster = await NodeCluster.StartAsync(InProcessRunner.Instance, _data, Settings("auto"));
        await FillAsync(cluster.Url(0), [.. cluster.Urls]);

        await cluster.KillAsync(1);
        Directory.Delete(StoresOf("n2"), recursive: true);
        await cluster.StartAsync(1);
        await AssertWholeAsync(cluster.Url(1));

        await cluster.KillAsync(2);
        var file = RowFilesOf("n3").MaxBy(path => new FileInfo(path).Length)!;
        var bytes = await File.ReadAllBytesAsync(file);

        // The end of the file is read anew at each start. Its rows may still be in the cache, which all nodes here share.
        bytes[^1] ^= 1;
        await File.WriteAllBytesAsync(file, bytes);
        await cluster.StartAsync(2);
        await AssertWholeAsync(cluster.Url(2));
        await Eventually.TrueAsync(() => !HasBytes(file, bytes));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_start_with_an_empty_journal_keeps_the_store_for_the_journal_that_names_it()
    {
        await using (await StartAloneAsync("auto")) await FillAsync(Url, Url);
        var aside = Directory.CreateDirectory(_data.File("aside")).FullName;
        MoveFiles(_data.File("n1"), aside);

        await using (await StartAloneAsync("auto"))
        {
            await CommandLine.WhenServedAsync("kv", "put", "other", ValueOf(9), "--node", Url);
            await CommandLine.WhenServedAsync("snapshot", "--node", Url);
            var doctor = await CommandLine.RunAsync([], ["doctor", "--node", Url]);
            Assert.Contains("that no journal uses", doctor.Output, StringComparison.Ordinal);
        }

        MoveFiles(_data.File("n1"), Directory.CreateDirectory(_data.File("wrong")).FullName);
        MoveFiles(aside, _data.File("n1"));
        await using (await StartAloneAsync("auto")) await AssertWholeAsync(Url);
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_journal_from_before_the_store_does_not_replace_the_store_that_came_from_its_snapshot()
    {
        await using (await StartAloneAsync("off")) await FillAsync(Url, Url);
        var old = Directory.CreateDirectory(_data.File("old")).FullName;
        foreach (var file in Directory.GetFiles(_data.File("n1"))) File.Copy(file, Path.Combine(old, Path.GetFileName(file)));
        await using (await StartAloneAsync("auto"))
        {
            await CommandLine.WhenServedAsync("kv", "put", "late", "write", "--node", Url);
            await CommandLine.WhenServedAsync("snapshot", "--node", Url);
        }

        MoveFiles(_data.File("n1"), Directory.CreateDirectory(_data.File("new")).FullName);
        MoveFiles(old, _data.File("n1"));
        await CommandLine.ExpectAsync(0, ["recover", "--data", _data.File("n1"), "--members", "n1", "--yes"], Alone("auto"));

        await using (await StartAloneAsync("auto"))
            Assert.Equal("write", (await CommandLine.WhenServedAsync("kv", "get", "late", "--node", Url)).TrimEnd());
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_store_stays_although_an_empty_journal_of_the_same_cluster_passes_its_last_entry()
    {
        var settings = new Dictionary<string, string>(Alone("auto")) { ["RAFT_CLUSTER_ID"] = "fixed" };
        await using (await InProcessNode.StartAsync(settings)) await FillAsync(Url, Url);
        var aside = Directory.CreateDirectory(_data.File("aside")).FullName;
        MoveFiles(_data.File("n1"), aside);

        for (var start = 0; start < 2; start++)
        {
            await using (await InProcessNode.StartAsync(settings)) await FillAsync(Url, Url);
        }

        MoveFiles(_data.File("n1"), Directory.CreateDirectory(_data.File("wrong")).FullName);
        MoveFiles(aside, _data.File("n1"));
        await using (await InProcessNode.StartAsync(settings)) await AssertWholeAsync(Url);
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_store_stays_although_a_longer_journal_of_the_same_cluster_has_a_later_snapshot()
    {
        var settings = new Dictionary<string, string>(Alone("auto")) { ["RAFT_CLUSTER_ID"] = "fixed" };
        var other =
            new Dictionary<string, string>(settings) { ["RAFT_STATE_STORE"] = "off", ["RAFT_DATA"] = _data.File("other") };
        await using (await InProcessNode.StartAsync(settings)) await FillAsync(Url, Url);
        await using (await InProcessNode.StartAsync(other)) await FillAsync(Url, Url);
        await using (await InProcessNode.StartAsync(other)) await FillAsync(Url, Url);
        var aside = Directory.CreateDirectory(_data.File("aside")).FullName;
        MoveFiles(_data.File("n1"), aside);
        MoveFiles(_data.File("other"), _data.File("n1"));

        await using (await InProcessNode.StartAsync(settings)) await FillAsync(Url, Url);

        MoveFiles(_data.File("n1"), _data.File("other"));
        MoveFiles(aside, _data.File("n1"));
        await using (await InProcessNode.StartAsync(settings)) await AssertWholeAsync(Url);
    }

    [Theory, Trait(Lane.Name, Lane.Soak)]
    [InlineData(1)]
    [InlineData(250_000)]
    public async Task A_store_does_not_continue_the_journal_of_a_copy_that_has_gone_on_by_itself(int valueBytes)
    {
        await using (await StartAloneAsync("auto")) await FillAsync(Url, Url);
        var copy = new Dictionary<string, string>(Alone("auto")) { ["RAFT_DATA"] = _data.File("copy") };
        CopyFolder(_data.File("n1"), _data.File("copy"));

        await using (await StartAloneAsync("auto")) await FillAsync(Url, Url);
        await using (await InProcessNode.StartAsync(copy))
        {
            // Large values push the entry with which the store ends out of the log's memory.
            var value = new string('c', valueBytes);
            for (var put = 0; put < 10 * Keys; put++) await CommandLine.WhenServedAsync("kv", "put", "k0", value, "--node", Url);
        }

        MoveFiles(_data.File("n1"), Directory.CreateDirectory(_data.File("own")).FullName);
        MoveFiles(_data.File("copy"), _data.File("n1"));

        await CommandLine.ExpectAsync(0, ["recover", "--data", _data.File("n1"), "--members", "n1", "--yes"], Alone("auto"));
        await using (await StartAloneAsync("auto")) await AssertWholeAsync(Url);
    }

    [Theory, Trait(Lane.Name, Lane.Soak)]
    [InlineData(1)]
    [InlineData(3 * Keys)]
    public async Task A_start_with_the_store_of_a_copy_leaves_no_trace_and_a_recovery_names_what_it_would_lose(int writes)
    {
        await using (await StartAloneAsync("auto")) await FillAsync(Url, Url);
        var copy = new Dictionary<string, string>(Alone("auto")) { ["RAFT_DATA"] = _data.File("copy") };
        CopyFolder(_data.File("n1"), _data.File("copy"));
        await using (await InProcessNode.StartAsync(copy))
        {
            for (var put = 0; put < writes; put++) await CommandLine.WhenServedAsync("kv", "put", "other", "copy", "--node", Url);
            await FillAsync(Url, Url);
        }

        await using (await StartAloneAsync("auto"))
        {
            await FillAsync(Url, Url);
            for (var key = 0; key < Keys; key++) await CommandLine.WhenServedAsync("kv", "put", "other", "own", "--node", Url);
        }

        var (own, foreign) = (StoresOf("n1"), StoresOf("copy"));
        Directory.Move(own, _data.File("own"));
        Directory.Move(foreign, own);
        var plan = await CommandLine.ExpectAsync(0, ["recover", "--data", _data.File("n1")], Alone("auto"));
        await using (await StartAloneAsync("auto"))
        {
            await CommandLine.WhenServedAsync("status", "--node", Url);
            var doctor = await CommandLine.RunAsync([], ["doctor", "--node", Url]);
            Assert.Contains("don't belong together", doctor.Output, StringComparison.Ordinal);
        }

        Directory.Move(own, foreign);
        Directory.Move(_data.File("own"), own);

        Assert.Contains("LOSES the writes that only the log has", plan, StringComparison.Ordinal);
        await using (await StartAloneAsync("auto")) await AssertWholeAsync(Url);
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task The_log_of_a_node_without_a_store_continues_the_store_of_a_node_with_an_old_journal()
    {
        await using var cluster = await NodeCluster.StartAsync(InProcessRunner.Instance, _data, Settings("auto"));
        await FillAsync(cluster.Url(0), [.. cluster.Urls]);
        await cluster.KillAsync(1);
        var old = Directory.CreateDirectory(_data.File("old")).FullName;
        foreach (var file in Directory.GetFiles(_data.File("n2"))) File.Copy(file, Path.Combine(old, Path.GetFileName(file)));
        await cluster.StartAsync(1);
        await FillAsync(cluster.Url(0), [.. cluster.Urls]);
        await CommandLine.WhenServedAsync("kv", "put", "late", "write", "--node", cluster.Url(0));
        await AssertWholeAsync(cluster.Url(0));
        await cluster.KillAsync(0, 1, 2);
        Directory.Delete(StoresOf("n1"), recursive: true);
        MoveFiles(_data.File("n2"), Directory.CreateDirectory(_data.File("lost")).FullName);
        MoveFiles(old, _data.File("n2"));

        await Task.WhenAll(cluster.StartAsync(0), cluster.StartAsync(1));

        await CommandLine.WhenServedAsync("kv", "get", "k0", "--consistency", "stale", "--node", cluster.Url(0));
        await CommandLine.WhenServedAsync("snapshot", "--node", cluster.Url(0));
        await cluster.KillAsync(0, 1);
        await CommandLine.ExpectAsync(0, ["recover", "--data", _data.File("n1"), "--members", "n1", "--yes"], Alone("auto"));
        await using (await StartAloneAsync("auto"))
            Assert.Equal("write", (await CommandLine.WhenServedAsync("kv", "get", "late", "--node", Url)).TrimEnd());
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_recovery_continues_from_the_newer_store_although_a_lagging_node_has_refilled_the_old_journal()
    {
        await using var cluster = await NodeCluster.StartAsync(InProcessRunner.Instance, _data, Settings("auto"));
        await FillAsync(cluster.Url(0), [.. cluster.Urls]);
        await cluster.KillAsync(0);
        CopyFolder(_data.File("n1"), _data.File("old"));
        await FillAsync(cluster.Url(2), cluster.Url(2));
        await cluster.KillAsync(2);
        await cluster.StartAsync(0);
        await CommandLine.WhenServedAsync("kv", "put", "late", "write", "--node", cluster.Url(0));
        await FillAsync(cluster.Url(0), cluster.Url(0));
        await cluster.KillAsync(0, 1);
        MoveFiles(_data.File("n1"), Directory.CreateDirectory(_data.File("lost")).FullName);
        MoveFiles(_data.File("old"), _data.File("n1"));

        await Task.WhenAll(cluster.StartAsync(0), cluster.StartAsync(2));
        await CommandLine.WhenServedAsync("kv", "get", "k0", "--consistency", "stale", "--node", cluster.Url(0));
        await cluster.KillAsync(0, 2);
        await CommandLine.ExpectAsync(0, ["recover", "--data", _data.File("n1"), "--members", "n1", "--yes"], Alone("auto"));

        await using (await StartAloneAsync("auto"))
            Assert.Equal("write", (await CommandLine.WhenServedAsync("kv", "get", "late", "--node", Url)).TrimEnd());
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_voter_whose_journal_is_from_before_its_first_store_knows_by_itself_that_it_has_lost_data()
    {
        await using var cluster = await NodeCluster.StartAsync(InProcessRunner.Instance, _data, Settings("auto"));
        await CommandLine.WhenServedAsync("kv", "put", "early", "write", "--node", cluster.Url(0));
        await CommandLine.WhenServedAsync("kv", "get", "early", "--consistency", "follower", "--node", cluster.Url(0));
        await cluster.KillAsync(0);
        CopyFolder(_data.File("n1"), _data.File("old"));
        await cluster.StartAsync(0);
        await FillAsync(cluster.Url(0), cluster.Url(0));
        await cluster.KillAsync(0, 1, 2);
        MoveFiles(_data.File("n1"), Directory.CreateDirectory(_data.File("lost")).FullName);
        MoveFiles(_data.File("old"), _data.File("n1"));

        await cluster.StartAsync(0);

        var status = await CommandLine.WhenServedAsync("status", "--json", "--node", cluster.Url(0));
        Assert.Matches("\"awaitsReadmission\": ?true", status);
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task The_node_that_is_left_recovers_its_store_and_the_entries_after_it()
    {
        await using var cluster = await NodeCluster.StartAsync(InProcessRunner.Instance, _data, Settings("auto"));
        await FillAsync(cluster.Url(0), [.. cluster.Urls]);
        await CommandLine.WhenServedAsync("kv", "put", "late", "write", "--node", cluster.Url(0));
        await AssertWholeAsync(cluster.Url(0));
        await cluster.KillAsync(0, 1, 2);

        string[] recover = ["recover", "--data", _data.File("n1"), "--members", "n1,n2,n3", "--yes"];
        await CommandLine.ExpectAsync(ExitCode.Done, recover, Settings("auto"));

        foreach (var lost in (string[])["n2", "n3"]) Directory.Delete(_data.File(lost), recursive: true);
        await Task.WhenAll(cluster.StartAsync(0), cluster.StartAsync(1), cluster.StartAsync(2));
        foreach (var url in cluster.Urls) await AssertWholeAsync(url);
        Assert.Equal("write", (await CommandLine.WhenServedAsync("kv", "get", "late", "--node", cluster.Url(2))).TrimEnd());
    }

    private static void CopyFolder(string from, string to)
    {
        foreach (var file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
        {
            var target = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }
    }

    private static void MoveFiles(string from, string to)
    {
        foreach (var file in Directory.GetFiles(from)) File.Move(file, Path.Combine(to, Path.GetFileName(file)));
    }

    /// <summary>If the old store came from the same snapshot, the new one has its id, and files with the same names.</summary>
    private static bool HasBytes(string file, byte[] bytes)
    {
        try
        {
            return File.ReadAllBytes(file).SequenceEqual(bytes);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return false;
        }
    }

    private static Dictionary<string, string> Settings(string mode) => new()
    {
        ["RAFT_STATE_STORE"] = mode,
        ["RAFT_STATE_STORE_AFTER_BYTES"] = "1000",
        ["RAFT_SNAPSHOT_KEEP_ENTRIES"] = "0",
    };

    private static string ValueOf(int key) => new(new Random(key).GetItems<char>("abcdefghijklmnopqrstuvwxyz", 20_000));

    /// <summary>Writes the keys, and has some nodes drop the entries.</summary>
    private static async Task FillAsync(string url, params string[] nodes)
    {
        for (var key = 0; key < Keys; key++)
            await CommandLine.WhenServedAsync("kv", "put", $"k{key}", ValueOf(key), "--node", url);
        foreach (var node in nodes)
        {
            await AssertWholeAsync(node);
            await CommandLine.WhenServedAsync("snapshot", "--node", node);
        }
    }

    private static async Task AssertWholeAsync(string url)
    {
        for (var key = 0; key < Keys; key++)
        {
            var value = await CommandLine.WhenServedAsync("kv", "get", $"k{key}", "--consistency", "follower", "--node", url);
            Assert.Equal(ValueOf(key), value.TrimEnd());
        }
    }

    private Dictionary<string, string> Alone(string mode) => new(Settings(mode))
    {
        ["RAFT_NODE_ID"] = "n1",
        ["RAFT_DATA"] = _data.File("n1"),
        ["RAFT_HTTP"] = $"127.0.0.1:{_port}",
        ["RAFT_MEMBERS"] = $"n1=127.0.0.1:{_port + 1}",
    };

    private Task<InProcessNode> StartAloneAsync(string mode) => InProcessNode.StartAsync(Alone(mode));

    private string StoresOf(string node) => Path.Combine(_data.File(node), "state-stores");

    private string[] RowFilesOf(string node) => Directory.GetFiles(StoresOf(node), "*.sst", SearchOption.AllDirectories);
}
