using System.IO.Hashing;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Microsoft.Data.Sqlite;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Backups;
using Raft.Actors.Serialization;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Http.Documents;
using Raft.Host.Tests.Processes;
using Xunit;

namespace Raft.Host.Tests.Security;

/// <summary>What an operator does by docs/signed-log.md.</summary>
public sealed class SignedLogTests : IDisposable
{
    private readonly TempFolder _data = new();
    private readonly int _port = RaftProcess.FreePorts(3);

    private string Url => $"http://localhost:{_port}";

    public void Dispose() => _data.Dispose();

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task Journal_backup_and_receipt_verify_after_a_crash_and_a_change_of_the_CA_until_somebody_changes_them()
    {
        using var http = new HttpClient();
        Receipt receipt;
        await using (await StartClusterAsync())
        {
            await http.PutAsync($"{Url}/api/kv/first", new StringContent("pay-ann"));
            await SaysAsync("backup @backup", 0, "holds the state");
            var write = await http.PutAsync($"{Url}/api/kv/second", new StringContent("pay-bob"));
            var index = (await write.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("index");
            await File.WriteAllTextAsync(_data.File("receipt"), await SaysAsync($"receipt {index}", 0, "signatures"));
            receipt = JsonSerializer.Deserialize<Receipt>(await File.ReadAllTextAsync(_data.File("receipt")), NodeApi.Json)!;

            var operation = ReadDocument.Operations(await ReadDocument.FetchAsync(http, $"{Url}/openapi.json"))
                .Single(o => o.Id == "getReceipt");
            using var request = DocumentedCall.Request(operation, Url, optional: null, value: null);
            Assert.Empty(await DocumentedCall.ProblemsAsync(http, operation, request, status => status == 200));
        }

        Assert.InRange(receipt.Signatures.Count, 2, 3);
        await SaysAsync("cert rotate-ca", 0, "new CA");
        await SaysAsync("cert retire-ca", 0, "newest CA");
        await SaysAsync("verify @receipt", 0, "put second (7 bytes)");
        await File.WriteAllTextAsync(_data.File("utf16"), await File.ReadAllTextAsync(_data.File("receipt")), Encoding.Unicode);
        await SaysAsync("verify @utf16", 0, "put second (7 bytes)");
        await SaysAsync("verify @receipt --signers 4", 1, "asks for 4 nodes");
        await SaysAsync("verify @backup", 0, "A signature is from a retired CA.");
        await SaysAsync("verify @n1", 0, "The journal of n1 matches its signatures.");
        await SaysAsync("recover --data @n1", 1, "its journal is signed. Set RAFT_SIGN_LOG=1", signs: false);

        Forge(receipt.Entry, "pay-bob"u8);
        await File.WriteAllTextAsync(_data.File("receipt"), JsonSerializer.Serialize(receipt, NodeApi.Json));
        await SaysAsync("verify @receipt", 1, "is forged");
        await ForgeBackupAsync();
        await SaysAsync("verify @backup", 1, "its snapshot is not the one that");
        await SaysAsync("restore @backup --data @new --members n1", 1, "fails verification");
        var node = Enumerable.Range(1, 3).Select(i => $"n{i}").First(ForgeJournal);
        await SaysAsync($"verify @{node}", 1, $"the journal of {node} fails verification");
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_cluster_begins_to_sign_with_a_backup_that_its_operator_trusts()
    {
        await using (await StartNodeAsync(signs: false))
        {
            Assert.Contains("is set", await PutAsync("colour", "red"), StringComparison.Ordinal);
            await SaysAsync("backup @backup", 0, "holds the state");
        }

        await SaysAsync("verify @n1", 1, "it has no signatures");
        await SaysAsync("restore @backup --data @new-n1 --members n1,n2", 1, "it has no signatures");
        await SaysAsync("restore @backup --data @new-n1 --members n1,n2 --trust", 0, "n1");

        var ports = RaftProcess.FreePorts(4);
        Task<InProcessNode> NodeAsync(int i) => InProcessNode.StartAsync(new(Variables(signs: true))
        {
            ["RAFT_NODE_ID"] = $"n{i}",
            ["RAFT_DATA"] = _data.File($"new-n{i}"),
            ["RAFT_HTTP"] = $"127.0.0.1:{ports + i + 1}",
            ["RAFT_MEMBERS"] = $"n1=127.0.0.1:{ports},n2=127.0.0.1:{ports + 1}",
        });
        await using (await NodeAsync(1))
        await using (await NodeAsync(2))
        {
            using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{ports + 3}") };
            await Eventually.TrueAsync(async () => (await http.GetAsync("/health/ready")).IsSuccessStatusCode);
            Assert.Equal("red", await http.GetStringAsync("/api/kv/colour?consistency=follower"));
            (await http.PostAsJsonAsync("/api/snapshot", new { })).EnsureSuccessStatusCode();
        }

        await SaysAsync("verify @new-n2", 0, "The journal of n2 matches its signatures.");
    }

    [Fact]
    public async Task A_node_halts_rather_than_sign_an_entry_that_was_changed_on_its_disk_while_it_ran()
    {
        await using var node = await StartNodeAsync(signs: true);
        Assert.Contains("index 3", await PutAsync("x", "pay-bob"), StringComparison.Ordinal);
        await SaysAsync("receipt 3", 0, "signatures");

        Assert.True(ForgeJournal("n1"));

        // A node whose disk has stalled steps down, and reads no entry until it leads again.
        var last = await Eventually.GetAsync(
            () => CommandLine.RunAsync([], ["receipt", "3", "--node", Url]), run => run.ExitCode == 0 || node.HasEnded);
        Assert.NotEqual(0, last.ExitCode);

        Assert.Contains("entry 3 is not the one that was signed", await node.FailureAsync(), StringComparison.Ordinal);
    }

    private static void Forge(Span<byte> bytes, ReadOnlySpan<byte> text) => "pay-eve"u8.CopyTo(bytes[bytes.IndexOf(text)..]);

    /// <summary>Changes a value, and makes the checksum fit.</summary>
    private async Task ForgeBackupAsync()
    {
        var bytes = await File.ReadAllBytesAsync(_data.File("backup"));
        var header = await BackupFormat.ReadHeaderAsync(new MemoryStream(bytes), CancellationToken.None);
        var state = bytes[^(int)header.Length..];
        Forge(state, "pay-ann"u8);
        await File.WriteAllBytesAsync(
            _data.File("backup"), [.. BackupFormat.Begin(header with { Hash = XxHash128.HashToUInt128(state) }).Span, .. state]);
    }

    /// <summary>Changes a value, and makes the checksum fit.</summary>
    /// <returns>False if the node was killed before it had the value.</returns>
    private bool ForgeJournal(string node)
    {
        using var journal = new SqliteConnection($"Data Source={_data.File($"{node}/journal.db")};Pooling=False");
        journal.Open();
        using var command = journal.CreateCommand();
        const string Row = "WHERE manifest = 'E3' AND instr(message, CAST('pay-bob' AS BLOB))";
        command.CommandText = $"SELECT message FROM journal {Row}";
        if (command.ExecuteScalar() is not byte[] stored) return false;
        var serializer = new RaftSerializer(null!);
        var bytes = RaftCodec.ToProto(serializer.FromBinary(stored, "E3")).ToByteArray();
        Forge(bytes, "pay-bob"u8);
        command.CommandText = $"UPDATE journal SET message = $forged {Row}";
        command.Parameters.AddWithValue("$forged", serializer.ToBinary(RaftCodec.Decode(bytes, "E3")));
        return command.ExecuteNonQuery() > 0;
    }

    private Dictionary<string, string> Variables(bool signs) => new()
    {
        ["RAFT_SIGN_LOG"] = signs ? "1" : "0",
        ["RAFT_CERTS"] = _data.File("certs"),
        ["RAFT_CERTS_AUTO"] = "1",
    };

    private Task<string> PutAsync(string key, string value) =>
        CommandLine.WhenServedAsync("kv", "put", key, value, "--node", Url);

    /// <summary>Starts a cluster of one node, which reads its entries from the disk.</summary>
    private Task<InProcessNode> StartNodeAsync(bool signs) => InProcessNode.StartAsync(new(Variables(signs))
    {
        ["RAFT_NODE_ID"] = "n1",
        ["RAFT_DATA"] = _data.File("n1"),
        ["RAFT_HTTP"] = $"localhost:{_port}",
        ["RAFT_MEMBERS"] = $"n1=127.0.0.1:{_port + 1}",
        ["RAFT_LOG_CACHE_BYTES"] = "1",
    });

    private Task<RaftProcess> StartClusterAsync() => RaftProcess.StartAsync(
        "The nodes listen on", ["dev", "--data", _data.Path, "--port", $"{_port}"], Variables(signs: true));

    /// <summary>Runs a command, in which @ stands for the folder of the test.</summary>
    private async Task<string> SaysAsync(string command, int exitCode, string text, bool signs = true)
    {
        string[] args = [.. command.Split(' ').Select(word => word[0] == '@' ? _data.File(word[1..]) : word)];
        var output = await CommandLine.ExpectAsync(
            exitCode, args[0] is "backup" or "receipt" ? [.. args, "--node", Url] : args, Variables(signs));
        Assert.Contains(text, output, StringComparison.Ordinal);
        return output;
    }
}
