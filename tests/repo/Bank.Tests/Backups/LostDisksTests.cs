using System.Globalization;
using Raft.Actors.Archives;
using Raft.Host.Tests.BackupStorage;
using Xunit;
using Xunit.Abstractions;

namespace Bank.Tests.Backups;

/// <summary>The test has limits in seconds, so it shares the processors with no other.</summary>
[CollectionDefinition(nameof(LostDisksTests), DisableParallelization = true)]
public sealed class AloneWithStorageServers : ICollectionFixture<StorageServers>;

/// <summary>Three processes of the bank back up to a real server, through kills and a split. Then they lose all disks.</summary>
[Trait(Lane.Name, Lane.Soak)]
[Collection(nameof(LostDisksTests))]
public sealed class LostDisksTests(ITestOutputHelper output) : IDisposable
{
    private const int Nodes = 3, Customers = 8, TransfersBetweenFaults = 4;

    private static readonly TimeSpan MaxLoss = TimeSpan.FromSeconds(10);

    private readonly HttpClient _http = new();
    private readonly CancellationTokenSource _patience = new(TimeSpan.FromMinutes(6));
    private ServiceProcesses _bank = null!;
    private Customer[] _customers = [];
    private string _address = "";

    private string[] WithBackups => [.. ArchivedBank.Arguments, $"--Raft:Backup:To={_address}"];

    public void Dispose()
    {
        _bank.Dispose();
        _patience.Dispose();
        _http.Dispose();
        foreach (var line in _bank.Log) output.WriteLine(line);
    }

    [Theory]
    [InlineData("s3")]
    [InlineData("azblob")]
    public async Task Restores_to_the_end_and_to_five_earlier_times_match_the_acknowledged_transfers(string scheme)
    {
        _address = $"{scheme}://{StorageServers.Bucket}/{Guid.NewGuid():N}";
        _bank = new ServiceProcesses("Bank.Tests.dll", WithBackups);
        _customers = [.. Enumerable.Range(0, Customers).Select(number => new Customer(number, _http, _bank.Urls))];
        await Task.WhenAll(_customers.Select(customer => customer.OpenAsync(_patience.Token)));

        var (earlier, end) = await PayThroughFaultsAsync();

        Assert.Single(await SpansAsync());
        foreach (var time in earlier)
        {
            var point = await RestoreAsync("--members", "n1", "--at", $"{time:O}");
            _bank.Restart(0, ArchivedBank.Arguments);
            await AuditAsync(point, wanted: time);
        }

        var newest = await RestoreAsync("--members", "n1,n2,n3");
        _bank.Restart(0, [.. WithBackups, CrashAtStart.Argument]);
        await Eventually.TrueAsync(() => _bank.HasEnded(0) && _bank.Log.Contains($"n1 {CrashAtStart.LastWords}"));
        for (var node = 0; node < Nodes; node++) _bank.Restart(node, WithBackups);
        foreach (var url in _bank.Urls) await ServiceProcesses.ReadyAsync(_http, url, _patience.Token);
        await AuditAsync(newest, wanted: end);
    }

    private async Task<IEnumerable<BackupSpan>> SpansAsync() =>
        (await RaftArchive.ListAsync(new RaftBackupOptions { To = _address }, _patience.Token)).SelectMany(one => one.Spans);

    /// <returns>A time while each node was down, one within the split and one after it; and when all nodes were killed.</returns>
    private async Task<(List<DateTimeOffset> Earlier, DateTimeOffset End)> PayThroughFaultsAsync()
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(_patience.Token);
        Task[] payments = [.. _customers.Select(customer => customer.PayAsync(stop.Token))];
        List<DateTimeOffset> times = [];
        try
        {
            var opened = DateTimeOffset.UtcNow;
            await Eventually.TrueAsync(async () => (await SpansAsync()).Any(span => span.To > opened));
            for (var node = 0; node < Nodes; node++)
            {
                await ProgressAsync(payments);
                _bank.Kill(node);
                times.Add(await ProgressAsync(payments));
                _bank.Restart(node, WithBackups);
                await ServiceProcesses.ReadyAsync(_http, _bank.Urls[node], stop.Token);
                if (node != 1) continue;

                var began = DateTimeOffset.UtcNow;
                await _customers[0].SendAsync(HttpMethod.Put, "groups/3", body: null, stop.Token);
                times.Add(began + ((DateTimeOffset.UtcNow - began) * 0.75));
                times.Add(await ProgressAsync(payments));
            }

            var end = await ProgressAsync(payments);
            KillAll();
            return (times, end);
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(payments).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    /// <summary>Waits until each customer has made some more transfers, and returns the time.</summary>
    private async Task<DateTimeOffset> ProgressAsync(Task[] payments)
    {
        var began = DateTimeOffset.UtcNow;
        var progress = Eventually.TrueAsync(() => _customers.All(
            one => one.AcknowledgedBy(DateTimeOffset.MaxValue) >= one.AcknowledgedBy(began) + TransfersBetweenFaults));
        await await Task.WhenAny([.. payments, progress]);
        return DateTimeOffset.UtcNow;
    }

    private void KillAll()
    {
        for (var node = 0; node < Nodes; node++) _bank.Kill(node);
    }

    /// <summary>Deletes all disks, restores that of n1, and returns the date of the point.</summary>
    private async Task<DateTimeOffset> RestoreAsync(params string[] options)
    {
        KillAll();
        foreach (var folder in Directory.GetDirectories(_bank.Data)) Directory.Delete(folder, recursive: true);
        var (code, said) = await RaftProcess.RunAsync(["restore", _address, "--data", $"{_bank.Data}/n1", .. options]);
        Assert.True(code == 0, said);
        return DateTimeOffset.Parse(said.Split("Restored the state of ")[1].Split(' ')[0], CultureInfo.InvariantCulture);
    }

    private async Task AuditAsync(DateTimeOffset point, DateTimeOffset wanted)
    {
        var found = await Task.WhenAll(_customers.Select(async customer =>
        {
            // A teller takes one order at a time, so this waits for one that the restored bank has taken up again.
            await customer.VisitTellerAsync(_patience.Token);

            // The date of a point is rounded down to a millisecond.
            var transfers = await customer.SettledAsync(_patience.Token);
            Assert.InRange(transfers, customer.AcknowledgedBy(point), customer.BegunBy(point.AddMilliseconds(1)));
            return transfers;
        }));
        output.WriteLine($"{point:O}, {(wanted - point).TotalSeconds:0.0} s early, has {found.Sum()} transfers.");
        Assert.InRange(point, wanted - MaxLoss, wanted);
    }
}
