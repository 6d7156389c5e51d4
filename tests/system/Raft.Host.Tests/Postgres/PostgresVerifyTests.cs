using Npgsql;
using Raft.Actors.Postgres;
using Raft.Actors.Remote;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Processes;
using Raft.Host.Tests.Storage.Services;
using Xunit;

namespace Raft.Host.Tests.Postgres;

/// <summary><c>raft verify</c> on a signed log in PostgreSQL.</summary>
public sealed class PostgresVerifyTests : IDisposable
{
    private readonly TempFolder _root = new();
    private string _database = "";

    private Dictionary<string, string> Variables => new(JournalHome.On(_database))
    {
        ["RAFT_CLUSTER"] = "service",
        ["RAFT_CERTS"] = _root.File("certs"),
        ["RAFT_SIGN_LOG"] = "1",
    };

    public void Dispose() => _root.Dispose();

    [PostgresFact, Trait(Lane.Name, Lane.CI)]
    public async Task The_journal_of_a_node_verifies_also_after_attempts_with_wrong_variables()
    {
        await PrepareAsync();
        var port = RaftProcess.FreePorts(2);
        await using (await InProcessNode.StartAsync(new(Variables)
        {
            ["RAFT_NODE_ID"] = "n1",
            ["RAFT_DATA"] = _root.File("n1"),
            ["RAFT_HTTP"] = $"localhost:{port}",
            ["RAFT_MEMBERS"] = $"n1=127.0.0.1:{port + 1}",
        }))
            await CommandLine.WhenServedAsync("kv", "put", "colour", "red", "--node", $"http://localhost:{port}");

        await VerifyAsync(ExitCode.Done, "The journal of n1 matches its signatures.");
        await VerifyAsync(ExitCode.Failed, "no journal service/another/n1", new(Variables) { ["RAFT_GROUP"] = "another" });
        await VerifyAsync(ExitCode.Failed, "Set RAFT_JOURNAL=postgres", Variables.Where(IsNotOfJournal).ToDictionary());

        await VerifyAsync(ExitCode.Done, "The journal of n1 matches its signatures.");
        Assert.False(File.Exists(_root.File("n1/journal.db")));
        DeleteNewestEvent("service/default/n1");
        await VerifyAsync(ExitCode.Failed, "has lost data");
    }

    [PostgresFact, Trait(Lane.Name, Lane.Soak)]
    public async Task The_journals_of_a_service_verify_until_one_lacks_an_event()
    {
        await PrepareAsync();
        await using (var service = await JournalService.StartAsync(akka => JournalService.AddGroups(
            akka.WithPostgresJournal(_database, journal => journal.Folder = _root.File("n1"))
                .WithRaftTls(_root.File("certs"), tls => tls.SignLog = true),
            "n1",
            JournalService.Members(1),
            "a",
            "b")))
        {
            foreach (var group in service.Groups.Names) await service.PutAsync(group, "key");
            await VerifyAsync(ExitCode.Failed, "locked");
        }

        await VerifyAsync(ExitCode.Failed, "Set RAFT_JOURNAL=postgres", Variables.Where(IsNotOfJournal).ToDictionary());
        var elsewhere = await PostgresServer.NewDatabaseAsync();
        await VerifyAsync(ExitCode.Failed, "no node", new(Variables) { ["RAFT_JOURNAL_CONNECTION"] = elsewhere });
        Assert.Matches("(?s)a: n1.*b: n1", await VerifyAsync(ExitCode.Done, "The journals of n1 match their signatures."));

        RaftCertificates.Issue(_root.File("other-ca"), "service", "n1", _root.File("other"));
        await VerifyAsync(ExitCode.Failed, "fails verification", new(Variables) { ["RAFT_CERTS"] = _root.File("other") });
        DeleteNewestEvent("raft-b-n1");
        await VerifyAsync(ExitCode.Failed, "has lost data");
    }

    private static bool IsNotOfJournal(KeyValuePair<string, string> variable) =>
        !variable.Key.StartsWith("RAFT_JOURNAL", StringComparison.Ordinal);

    private async Task PrepareAsync()
    {
        _database = await PostgresServer.NewDatabaseAsync();
        RaftCertificates.Issue(_root.File("ca"), "service", "n1", _root.File("certs"));
    }

    private async Task<string> VerifyAsync(int exitCode, string text, Dictionary<string, string>? variables = null)
    {
        var output = await CommandLine.ExpectAsync(exitCode, ["verify", _root.File("n1")], variables ?? Variables);
        Assert.Contains(text, output, StringComparison.Ordinal);
        return output;
    }

    private void DeleteNewestEvent(string journal)
    {
        using var connection = new NpgsqlConnection($"{_database};Pooling=False");
        connection.Open();
        using var command = new NpgsqlCommand(
            "DELETE FROM raft_journal WHERE ordering = (SELECT MAX(ordering) FROM raft_journal WHERE persistence_id = $1)",
            connection);
        command.Parameters.Add(new NpgsqlParameter { Value = journal });
        Assert.Equal(1, command.ExecuteNonQuery());
    }
}
