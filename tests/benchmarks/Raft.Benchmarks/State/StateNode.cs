using System.CommandLine;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Sqlite;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.State;

/// <summary><c>state-node</c>: a <see cref="Worker"/> that runs a service with one group, and is its own client.</summary>
internal sealed class StateNode(StoredItems items, string data)
{
    public const string Name = "state-node";

    /// <summary>The order to start the service: the node's number, the number of members, and the first port.</summary>
    public const string Start = "start";

    /// <summary>The order to read an item. The answer is 1 if it exists.</summary>
    public const string Read = "read";

    /// <summary>The orders to create a range of items, and to delete all but each tenth of one.</summary>
    public const string Create = "create", Thin = "thin";

    /// <summary>The orders to write or read random ones of so many items for so many milliseconds, as a load.</summary>
    public const string Writes = "writes", Reads = "reads";

    /// <summary>The orders to write the backup, and to restore it as n1 of two members.</summary>
    public const string Backup = "backup", Restore = "restore";

    /// <summary>The order to wait until the node has caught up.</summary>
    public const string Settle = "settle";

    public const int Clients = 128;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    private RaftGroups Groups => RaftGroups.Get(items.Services.GetRequiredService<ActorSystem>());

    private string BackupFile => Path.Combine(data, "backup");

    public static Command Command()
    {
        var (kind, folder) = (new Argument<string>("kind"), new Argument<string>("data"));
        var command = new Command(Name, "A node of 'state', which starts it.") { kind, folder };
        command.Hidden = true;
        command.SetAction((parsed, _) => Worker.ServeAsync(
            (_, _) => throw Worker.NoOrder(Worker.Run),
            new StateNode(StoredItems.Of(parsed.GetValue(kind)!), parsed.GetValue(folder)!).ObeyAsync));
        return command;
    }

    /// <summary>Each client has items of its own, because a persistent actor must not run twice.</summary>
    public static int RandomItem(int client, int count) => client + (Clients * Random.Shared.Next(count / Clients));

    /// <summary>Gives an order for all items, a range at a time, because an order must be answered within minutes.</summary>
    public static async Task InStepsAsync(WorkerProcess node, string order, int count, CancellationToken token)
    {
        const int Step = 100_000;
        for (var from = 0; from < count; from += Step) await node.AskAsync(order, [from, Math.Min(from + Step, count)], token);
    }

    public static async Task<LoadResult> CheckedAsync(Task<LoadResult> load) =>
        await load is var result && result.FirstError is { } error ? throw error : result;

    private static Task<LoadResult> ForEachAsync(int from, int to, Func<int, Task> request) =>
        CheckedAsync(LoadGenerator.RunAsync(Clients, number => from + number < to, (_, number) => request(from + number)));

    private static async Task<long[]> MeasureAsync(int count, int milliseconds, Func<int, Task> request) => Worker.AnswerOf(
        await CheckedAsync(LoadGenerator.RunAsync(
            Clients, TimeSpan.FromMilliseconds(milliseconds), (client, _) => request(RandomItem(client, count)))));

    private static async Task<bool> HasCaughtUpAsync(RaftGroup group)
    {
        try
        {
            return await group.GetStatusAsync(Timeout) is { Backlog: null, StateBytes: > 0 };
        }
        catch (NodeDownException)
        {
            // The node has not found its cluster yet.
            return false;
        }
    }

    private async Task<long[]> ObeyAsync(string order, int[] numbers)
    {
        switch (order)
        {
            case Start: await StartAsync(numbers[0], numbers[1], numbers[2]); return [];
            case Read: return [await items.ReadAsync(numbers[0]) ? 1 : 0];
            case Create: await ForEachAsync(numbers[0], numbers[1], items.CreateAsync); return [];
            case Thin: await ForEachAsync(numbers[0], numbers[1], DeleteUnlessTenthAsync); return [];
            case Writes: return await MeasureAsync(numbers[0], numbers[1], items.ChangeAsync);
            case Reads: return await MeasureAsync(numbers[0], numbers[1], items.ReadAsync);
            case Backup: await BackUpAsync(); return [];
            case Restore: await RestoreAsync(); return [];
            case Settle: await SettleAsync(); return [];
            default: throw Worker.NoOrder(order);
        }
    }

    private Task DeleteUnlessTenthAsync(int item) => item % 10 == 0 ? Task.CompletedTask : items.DeleteAsync(item);

    private async Task StartAsync(int number, int members, int firstPort)
    {
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Services.AddHealthChecks();
        items.AddTo(builder, new StatePlace(data, number, members, firstPort));
        var host = builder.Build();
        await host.StartAsync();
        items.Services = host.Services;
    }

    private async Task BackUpAsync()
    {
        await using var file = File.Create(BackupFile);
        await (await Groups.OpenBackupAsync()).CopyToAsync(file);
    }

    private async Task RestoreAsync()
    {
        await using (var file = File.OpenRead(BackupFile))
        await using (var node = await RaftOfflineNode.OpenAsync(
            "benchmark", "n1", akka => akka.WithSqliteJournal(Path.Combine(data, "n1"))))
        {
            await node.RestoreAsync(file, ["n1", "n2"]);
        }

        File.Delete(BackupFile);
    }

    private async Task SettleAsync()
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        var group = Groups.GetGroup(Groups.Names.Single());
        while (!await HasCaughtUpAsync(group)) await timer.WaitForNextTickAsync();
    }
}
