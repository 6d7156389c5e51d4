using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence.Sql.Config;
using LinqToDB.Data;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Sqlite;
using Raft.Actors.StateMachines.KeyValue;
using Xunit;

namespace Seats.Tests;

/// <summary>The folder of <c>WithSqliteJournal</c>. The tests of the service show that its writes survive SIGKILL.</summary>
public sealed class SqliteJournalTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("raft-sqlite-").FullName;

    private string Journal => Path.Combine(_folder, "journal.db");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_folder_serves_one_node_at_a_time()
    {
        using var first = await StartAsync(_folder);

        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync(_folder));
        await first.StopAsync();
        using var next = await StartAsync(_folder);

        Assert.Contains("check that no other process uses the folder", refusal.Message);
    }

    [Fact]
    public async Task A_file_that_is_no_database_is_refused_and_left_alone()
    {
        await File.WriteAllTextAsync(Journal, "a letter");

        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync(_folder));

        Assert.Contains("not a database", refusal.Message);
        Assert.Equal("a letter", await File.ReadAllTextAsync(Journal));
    }

    [Fact]
    public async Task What_a_killed_process_left_in_the_write_ahead_log_reaches_the_database_before_the_start()
    {
        using var killed = new SqliteConnection($"Data Source={Journal};Pooling=false");
        killed.Open();
        using var write = new SqliteCommand("PRAGMA journal_mode = WAL; CREATE TABLE unsynced (id)", killed);
        write.ExecuteNonQuery();
        var length = new FileInfo(Journal).Length;

        using var host = await StartAsync(_folder);

        Assert.True(new FileInfo(Journal).Length > length);
    }

    [Fact]
    public async Task The_name_of_the_folder_may_have_characters_of_connection_strings_and_of_HOCON()
    {
        var folder = Path.Combine(_folder, "a; b=${c} 'ü'");

        using var host = await StartAsync(folder);

        var config = host.Services.GetRequiredService<ActorSystem>().Settings.Config;
        var connection = new SqliteConnectionStringBuilder(config.GetString("akka.persistence.journal.sql.connection-string"));
        Assert.Equal(Path.Combine(folder, "journal.db"), connection.DataSource);
    }

    [Fact]
    public async Task Only_its_owner_can_read_a_new_journal()
    {
        using var host = await StartAsync(_folder);

        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Journal));
    }

    [Fact]
    public async Task The_connections_of_the_plugin_flush_the_drive()
    {
        using var host = await StartAsync(_folder);

        var settings = host.Services.GetRequiredService<ActorSystem>().Settings;
        var plugin = new JournalConfig(settings.Config.GetConfig("akka.persistence.journal.sql")).PluginId!;
        Assert.True(settings.Setup.Get<MultiDataOptionsSetup>().Value.TryGetDataOptionsFor(plugin, out var options));
        using var connection = new DataConnection(options!);
        Assert.Equal(1, connection.Execute<long>("PRAGMA fullfsync"));
    }

    /// <summary>The plugin keeps the last event of a journal, to know its number.</summary>
    [Fact]
    public async Task No_row_has_the_last_command_of_a_dropped_group()
    {
        using var late = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        var port = FreePort();
        using var host = await StartAsync(_folder, akka => akka.WithRaftGroups(groups =>
            groups.AddKind("store", () => new KeyValueStore()).Raft = raft =>
            {
                (raft.NodeId, raft.Members) = ("n1", [$"n1=127.0.0.1:{port}"]);
                (raft.BootstrapDelay, raft.Client.RequestTimeout) = (TimeSpan.Zero, TimeSpan.FromSeconds(30));
            }));
        var groups = RaftGroups.Get(host.Services.GetRequiredService<ActorSystem>());
        var id = (await groups.CreateAsync("tenant", "store", late.Token)).Settings.Group.Value;
        await groups.GetClient("tenant").ProposeAsync("a secret"u8.ToArray(), late.Token);
        Assert.Equal(1, RowsWith("a secret"));
        var changes = groups.GetGroup(RaftGroups.SystemGroup).Changes.WatchTopic(id);

        await groups.DropAsync("tenant", late.Token);
        await foreach (var change in changes.WithCancellation(late.Token))
        {
            if (change.Value is null) break;
        }

        Assert.Equal(0, RowsWith("a secret"));
        await host.StopAsync(late.Token);
    }

    private long RowsWith(string text)
    {
        using var connection = new SqliteConnection($"Data Source={Journal};Pooling=false");
        connection.Open();
        using var count = new SqliteCommand("SELECT count(*) FROM journal WHERE instr(message, CAST($text AS BLOB))", connection);
        count.Parameters.AddWithValue("$text", text);
        return (long)count.ExecuteScalar()!;
    }

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private static async Task<IHost> StartAsync(string folder, Action<AkkaConfigurationBuilder>? configure = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("test", akka =>
        {
            akka.WithSqliteJournal(folder);
            configure?.Invoke(akka);
        });
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }
}
