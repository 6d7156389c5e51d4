using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Sqlite;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Hosting.Tests.Typed;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>Folders that depend on where a process is started.</summary>
public sealed class DataFolderTests : IDisposable
{
    private readonly TempFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData("Production", "Data=", "Raft__Data", "data")]
    [InlineData("Staging", "Data=store", "Raft__Data", "store")]
    [InlineData("Production", "Backup:To=backups", "Raft__Backup__To", "backups")]
    public void Outside_development_a_relative_folder_is_refused_with_the_line_that_keeps_it(
        string environment, string setting, string variable, string folder)
    {
        var refused = Assert.Throws<RaftConfigurationException>(() => Builder(environment, setting).Build());

        Assert.EndsWith($"set {variable}={_root.File(folder)}", refused.Message, StringComparison.Ordinal);
        Assert.Contains("If it has run before, name the folder that it used then.", refused.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(_root.Path));
    }

    [Fact]
    public async Task The_line_of_the_refusal_leads_to_the_data_that_development_has_written()
    {
        await using (var first = await Service.StartAsync(Builder("Development", "Data=").Build()))
            await first.Actors.Get<ICounter>("a").Add(2);
        var refused = Assert.Throws<RaftConfigurationException>(() => Builder("Production", "Data=").Build());

        await using var second = await Service.StartAsync(Builder("Production", refused.Message.Split("Raft__")[1]).Build());

        Assert.Equal(2, await second.Actors.Get<ICounter>("a").Count());
    }

    [Fact]
    public async Task A_client_and_a_temporary_node_need_no_folder()
    {
        var temporary = Builder("Production", "Data=");
        temporary.WebHost.UseTemporaryRaftNode();
        var client = Service.Builder(_root, "Production", "Data=", "Contacts=n1=127.0.0.1:1").UseRaft();

        foreach (var builder in new[] { temporary, client })
            Assert.Null(await Record.ExceptionAsync(async () => await builder.Build().DisposeAsync()));
    }

    [Fact]
    public void The_key_of_a_CA_is_not_put_into_a_relative_folder() => Assert.EndsWith(
        $"set Raft__Data={_root.File("data")}",
        Assert.Throws<RaftConfigurationException>(() => Builder("Production", "Data=", "IssueTo=certs")).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("journal")]
    [InlineData("backups")]
    public async Task The_methods_for_Akka_Hosting_refuse_a_relative_folder_too(string relative)
    {
        string PathOf(string name) =>
            name == relative ? Path.GetRelativePath(Environment.CurrentDirectory, _root.File(name)) : _root.File(name);
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings { EnvironmentName = "Production" });
        var member = $"n1=127.0.0.1:{RaftProcess.FreePorts(1)}";
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("shop", akka => akka
            .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Prepend)
            .WithSqliteJournal(PathOf("journal"))
            .WithRaft<KeyValueStore>("a", raft => (raft.NodeId, raft.Members) = ("n1", [member]))
            .WithRaftBackup(backups => backups.To = PathOf("backups")));
        using var host = builder.Build();

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => host.StartAsync());

        Assert.EndsWith($"use {_root.File(relative)}", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_is_to_restore_does_not_begin_empty_at_an_address_without_backups()
    {
        var builder = Builder("Production", $"Backup:To={_root.File("misspelt")}", "Backup:RestoreIfEmpty=true");

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => Service.StartAsync(builder.Build()));

        Assert.EndsWith("start it once without RestoreIfEmpty.", refused.Message, StringComparison.Ordinal);
    }

    private WebApplicationBuilder Builder(string environment, params string[] settings) =>
        Service.Builder(_root, environment, settings).UseRaft(raft => raft.AddActors(actors => actors.Add<Counter>()));
}
