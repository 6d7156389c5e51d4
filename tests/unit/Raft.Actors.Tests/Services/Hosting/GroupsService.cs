using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Watching;

namespace Raft.Actors.Tests.Hosting;

/// <summary>Three processes of a service that creates groups at run time. They keep their journals when they restart.</summary>
internal sealed class GroupsService
{
    private readonly string[] _disks = [NewDisk(), NewDisk(), NewDisk()];
    private readonly int[] _ports = [.. Enumerable.Range(0, 3).Select(_ => TestHost.FreePort())];
    private readonly IHost?[] _hosts = new IHost?[3];

    /// <summary>How often leaderships are balanced; zero for never.</summary>
    public TimeSpan BalanceInterval { get; set; }

    /// <summary>How many members the settings of the next processes name.</summary>
    public int Members { get; set; } = 3;

    /// <summary>Whether processes that are no members ask to be added.</summary>
    public bool Join { get; set; }

    /// <summary>The process that soon gives up waiting for an answer; 0 for none.</summary>
    public int Hasty { get; set; }

    /// <summary>Gives a process that is down an empty disk.</summary>
    public void ReplaceDisk(int number) => _disks[number - 1] = NewDisk();

    /// <summary>Starts processes, all or some, numbered from 1.</summary>
    public Task StartAsync(params int[] numbers) => StartAsync(Texts, numbers);

    /// <summary>Starts processes that know certain kinds of groups.</summary>
    public Task StartAsync(Action<RaftGroupsOptions> kinds, params int[] numbers) =>
        Task.WhenAll(AllOr(numbers).Select(number => (_hosts[number - 1] = Build(number, kinds)).StartAsync()));

    /// <summary>Stops processes, all or some.</summary>
    public Task StopAsync(params int[] numbers) => Task.WhenAll(AllOr(numbers).Select(async number =>
    {
        if (_hosts[number - 1] is not { } host) return;
        await host.StopAsync().WaitAsync(TestHost.Patience);
        host.Dispose();
        _hosts[number - 1] = null;
    }));

    /// <summary>The groups as a process sees them.</summary>
    public RaftGroups this[int number] => _hosts[number - 1]!.Services.GetRequiredService<RaftGroups>();

    /// <summary>The number of events that a node has of a group on its disk.</summary>
    public int EventsOf(string group, int number) => SharedJournal.CountOf(_disks[number - 1], $"raft-{group}-n{number}");

    /// <summary>Waits until all processes have deleted their data of a group.</summary>
    /// <param name="number">The process that watches the catalogue.</param>
    /// <param name="id">The group's id.</param>
    /// <param name="after">A position before the group was dropped.</param>
    public async Task AwaitDeletionAsync(int number, string id, ChangePosition after)
    {
        using var late = new CancellationTokenSource(TestHost.Patience);
        var changes = SystemOf(number).Changes.WatchTopic(id, after);
        await foreach (var change in changes.WithCancellation(late.Token))
        {
            if (change.Value is null) return;
        }
    }

    /// <summary>A process's node of the system group.</summary>
    public RaftGroup SystemOf(int number) => this[number].GetGroup(RaftGroups.SystemGroup);

    public ActorSystem ActorSystemOf(int number) => _hosts[number - 1]!.Services.GetRequiredService<ActorSystem>();

    private static void Texts(RaftGroupsOptions groups) => groups.AddKind<TextMachine>("texts").AddKind<TextMachine>("others");

    private static string NewDisk() => $"{Guid.NewGuid():N}";

    private static int[] AllOr(int[] numbers) => numbers.Length > 0 ? numbers : [1, 2, 3];

    private IHost Build(int number, Action<RaftGroupsOptions> kinds) => TestHost.Build(akka => akka
        .AddHocon(SharedJournal.ConfigOf(_disks[number - 1]), HoconAddMode.Prepend)
        .WithRaftGroups(groups =>
        {
            kinds(groups);
            groups.Raft = raft =>
            {
                raft.NodeId = $"n{number}";
                raft.BalanceInterval = BalanceInterval;
                raft.Join = Join;
                if (number == Hasty) raft.Client.RequestTimeout = TimeSpan.FromSeconds(5);

                // The delay would hide whether the catalogue keeps a group from being formed twice.
                raft.BootstrapDelay = TimeSpan.Zero;
                raft.Members = [.. _ports.Take(Members).Select((port, i) => $"n{i + 1}=127.0.0.1:{port}")];
            };
        }));
}
