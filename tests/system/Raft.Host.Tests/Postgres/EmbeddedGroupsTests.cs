using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Sql;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Programs.Hosting;
using Xunit;

namespace Raft.Host.Tests.Postgres;

/// <summary><c>hocon/persistence-postgres.conf</c> with the plain plugin, as services of release db5aba17 use it.</summary>
[Trait(Lane.Name, Lane.CI)]
public sealed class EmbeddedGroupsTests
{
    /// <summary>Without <c>journal-cluster</c>, both would be <c>raft-a-b-c</c>.</summary>
    [PostgresFact, Trait(Lane.Name, Lane.Soak)]
    public async Task Two_groups_whose_names_have_dashes_share_a_database_and_keep_their_data()
    {
        var database = await PostgresServer.NewDatabaseAsync();
        (string Group, string Node)[] groups = [("a", "b-c"), ("a-b", "c")];

        foreach (var (group, node) in groups) Assert.Null(await SwapAsync(database, group, node, $"written by {node}"));

        foreach (var (group, node) in groups) Assert.Equal($"written by {node}", await SwapAsync(database, group, node, "later"));
    }

    /// <summary>Starts a group of one node, writes a value, and stops the group.</summary>
    /// <returns>The value before.</returns>
    private static async Task<string?> SwapAsync(string database, string group, string node, string value)
    {
        var port = RaftProcess.FreePorts(1);
        var config = ConfigurationFactory.ParseString($$"""
            akka { loglevel = WARNING, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{port}}, maximum-frame-size = 1MiB }
            akka.remote.dot-netty.tcp { send-buffer-size = 2MiB, receive-buffer-size = 2MiB }
            akka.persistence.journal.sql.connection-string = {{HoconText.Quoted(database)}}
            raft.client.request-timeout = 60s
            raft { journal-cluster = shop, group = {{group}}, node-id = {{node}}, members = ["{{node}}=127.0.0.1:{{port}}"] }
            """);
        using var system = ActorSystem.Create("embedded", config
            .WithFallback(Hocon.Load("persistence-postgres.conf"))
            .WithFallback(SqlPersistence.DefaultConfiguration)
            .WithFallback(RaftConfig.Reference));
        var raft = RaftGroup.Start(system, new RaftSettings(system.Settings.Config), () => new KeyValueStore());
        await using var client = raft.CreateClient();
        var store = new KeyValueClient(client);
        var before = await store.GetAsync("key");
        await store.PutAsync("key", Encoding.UTF8.GetBytes(value), WriteCondition.None);
        await system.Terminate();
        return before.Value is { } bytes ? Encoding.UTF8.GetString(bytes.Span) : null;
    }
}
