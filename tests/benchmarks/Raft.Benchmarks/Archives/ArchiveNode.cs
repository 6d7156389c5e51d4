using System.CommandLine;
using Akka.Actor;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Benchmarks.Processes;
using Raft.Benchmarks.Rows;
using Raft.Benchmarks.State;
using Raft.Benchmarks.Typed;
using Raft.Host.Commands.Testing;
using Raft.Hosting;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Raft.Benchmarks.Archives;

/// <summary>Where a run of <c>archive-restore</c> keeps its data and its backups.</summary>
internal sealed record ArchivePaths(string Root)
{
    public string Data => Path.Combine(Root, "data");

    public string Archive => Path.Combine(Root, "archive");

    public string BackupFile => Path.Combine(Root, "state.backup");
}

/// <summary><c>archive-node</c>: a <see cref="Worker"/> that is the sole node of a service with attachments.</summary>
internal sealed class ArchiveNode(ArchivePaths paths)
{
    public const string Name = "archive-node";

    /// <summary>The order to start and become the leader: the port, and 1 for automatic backups.</summary>
    public const string Start = "start";

    /// <summary>The orders to fill actors (the first one, their number), and to compare those with the given numbers.</summary>
    public const string Fill = "fill", Check = "check";

    /// <summary>The orders to wait for a base that can be restored, and to write a backup file.</summary>
    public const string AwaitBase = "base", WriteFile = "file";

    private const int Callers = 64;

    private static readonly TimeSpan StatusTimeout = TimeSpan.FromMinutes(10), Pause = TimeSpan.FromMilliseconds(50);

    private IServiceProvider _services = null!;

    private RaftGroups Groups => RaftGroups.Get(_services.GetRequiredService<ActorSystem>());

    public static Command Create()
    {
        var root = new Argument<string>("folder");
        var command = new Command(Name, "A process of 'archive-restore'.") { root };
        command.Hidden = true;
        command.SetAction((parsed, _) => Worker.ServeAsync(
            (_, _) => throw Worker.NoOrder(Worker.Run), new ArchiveNode(new(parsed.GetValue(root)!)).ObeyAsync));
        return command;
    }

    private async Task<long[]> ObeyAsync(string order, int[] numbers)
    {
        await (order switch
        {
            Start => StartAsync(numbers[0], hasBackups: numbers[1] == 1),
            Fill => StateNode.CheckedAsync(
                LoadGenerator.RunAsync(Callers, i => i < numbers[1], (_, i) => Actor(numbers[0] + i).Fill(numbers[0] + i))),
            Check => CheckAsync(numbers),
            AwaitBase => BackupWait.UntilRestorableAsync(_services),
            WriteFile => WriteFileAsync(),
            _ => throw Worker.NoOrder(order),
        });
        return [];
    }

    private async Task StartAsync(int port, bool hasBackups)
    {
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Configuration.AddInMemoryCollection(
            [new("Raft:Data", paths.Data), new("Raft:NodeId", "n1"), new("Raft:Members", $"n1=127.0.0.1:{port}")]);
        if (hasBackups) builder.Configuration["Raft:Backup:To"] = paths.Archive;
        builder.Logging.AddSimpleConsole().SetMinimumLevel(LogLevel.Warning);
        var host = builder.UseRaft(raft => raft.AddActors(actors => actors.Add<Attachment>())).Build();
        await host.StartAsync();
        _services = host.Services;

        // A call would time out while a large state is loaded.
        while (!Serves(await Groups.GetGroup("actors-0").GetStatusAsync(StatusTimeout))) await Task.Delay(Pause);

        static bool Serves(NodeStatus node) => node.Role == RaftRole.Leader && node.LastApplied >= node.CommitIndex;
    }

    private async Task CheckAsync(int[] numbers)
    {
        foreach (var number in numbers) Workload.Require(await Actor(number).Has(number), $"Actor {number} has a wrong state.");
    }

    private async Task WriteFileAsync()
    {
        await using var file = File.Create(paths.BackupFile);
        await (await Groups.OpenBackupAsync()).CopyToAsync(file);
        file.Flush(flushToDisk: true);
    }

    private IAttachment Actor(int number) => _services.GetRequiredService<IActorClient>().Get<IAttachment>($"{number:D8}");
}
