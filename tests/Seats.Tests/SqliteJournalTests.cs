using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence.Sql.Config;
using LinqToDB.Data;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Configuration;
using Raft.Actors.Sqlite;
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

    private static async Task<IHost> StartAsync(string folder)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkka("test", akka => akka.WithSqliteJournal(folder));
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }
}
