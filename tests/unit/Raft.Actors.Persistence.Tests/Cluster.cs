using Akka.Hosting;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.Remote;
using Raft.Actors.Sqlite;

namespace Raft.Actors.Persistence.Tests;

/// <summary>A service with TLS whose processes are ActorSystems of the test. The first three found it.</summary>
internal sealed class Cluster : IAsyncDisposable
{
    private readonly TempFolder _folder = new(isInMemory: true);
    private readonly Dictionary<int, Service> _running = [];
    private readonly int _port = RaftProcess.FreePorts(4);

    public int Groups { get; init; } = 1;

    public Action<RaftOptions> Raft { get; init; } = _ => { };

    /// <summary>Configures what must precede the persistence, given the seed nodes.</summary>
    public Action<AkkaConfigurationBuilder, string[]> Before { get; init; } = (_, _) => { };

    public Service this[int number] => _running[number];

    public string FolderOf(int number) => _folder.File($"n{number}");

    public async Task StartAsync(params int[] numbers)
    {
        foreach (var number in numbers) _running[number] = await Service.StartAsync(akka => Configure(akka, number));
    }

    public Task StopAsync(params int[] numbers) =>
        Task.WhenAll(numbers.Select(n => _running.Remove(n, out var service) ? service.DisposeAsync().AsTask() : null!));

    /// <summary>Returns the status of a process's node of the first group, once it meets a condition.</summary>
    public async Task<NodeStatus> StatusAsync(int number, Func<NodeStatus, bool> condition)
    {
        var group = RaftGroups.Get(this[number].System).GetGroup("persistence-0");
        return (await Eventually.GetAsync(LookAsync, status => status is not null && condition(status)))!;

        async Task<NodeStatus?> LookAsync() => (await group.GetClusterAsync(TimeSpan.FromSeconds(1)))
            .FirstOrDefault(view => view.Node.NodeId.Value == $"n{number}")?.Status;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync([.. _running.Keys]);
        _folder.Dispose();
    }

    private void Configure(AkkaConfigurationBuilder akka, int number)
    {
        int[] first = [1, 2, 3];
        Before(akka, [.. first.Select(n => $"akka.tcp://test@{AddressOf(n)}")]);
        akka.WithSqliteJournal(FolderOf(number))
            .WithRaftTls(_folder.File("certs"), tls => tls.CreateCertificates = true)
            .WithRaftPersistence(persistence =>
            {
                persistence.Groups = Groups;
                persistence.Raft = raft =>
                {
                    (raft.NodeId, raft.Members) = ($"n{number}", [.. first.Union([number]).Select(n => $"n{n}={AddressOf(n)}")]);
                    Raft(raft);
                };
            });
    }

    private string AddressOf(int number) => $"127.0.0.1:{_port + number - 1}";
}
