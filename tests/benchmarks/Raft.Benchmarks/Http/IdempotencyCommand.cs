using System.CommandLine;
using System.Runtime;
using Raft.Actors.AspNetCore.Answers;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Http;

/// <summary><c>idempotency</c>: what idempotency keys cost, in time and on disk.</summary>
internal static class IdempotencyCommand
{
    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var (clients, builds) = (ComparisonOptions.Clients(1, 128), Build.Option());
        var command = new Command(
            "idempotency",
            "Writes of 256 bytes to the leader of three raft node processes through HTTP, in turn: without idempotency keys, "
            + "with UUIDs, and with the brief keys of Raft.Client. Then it measures what each UUID adds to a snapshot.")
        {
            clients, builds,
        };
        return ComparisonOptions.AddTo(
            command,
            (options, parsed, cancellationToken) =>
            {
                var starts = parsed.GetValue(builds)!.SelectMany(build => new[]
                {
                    Cluster.Of(build, "no key", ending: null),
                    Cluster.Of(build, "UUID", ending: ""),
                    Cluster.Of(build, "brief", ending: ";raft-ttl=70"),
                });
                var loads = Load.Of(Load.Writes, parsed.GetValue(clients)!);
                return new ClusterComparison<Cluster>(options, loads) { AtTheEnd = MeasureSpaceAsync }
                    .RunAsync([.. starts], cancellationToken);
            },
            coldRounds: 0);
    }

    private static async Task MeasureSpaceAsync(IReadOnlyList<Cluster> all, Report report, CancellationToken token)
    {
        foreach (var ofBuild in all.Chunk(3))
        {
            var (plain, keyed) = (await ofBuild[0].MeasureAsync(token), await ofBuild[1].MeasureAsync(token));
            var (name, keys) = (ofBuild[1].Name, (double)ofBuild[1].Writes);
            report.Add($"{name}: a key adds", (keyed - plain) / keys, "0", "bytes to a snapshot");
            report.Note($"{name}: {keys:N0} keys");
        }
    }

    private sealed class Cluster : IBenchmarkedCluster
    {
        /// <summary>Release 0.5 would refuse more than 1,638 keys a second, and a kept log would hide their size.</summary>
        private static readonly Dictionary<string, string> Variables = new()
        {
            ["RAFT_MAX_SESSIONS"] = "100000000",
            ["RAFT_SNAPSHOT_KEEP_ENTRIES"] = "0",
        };

        private readonly HttpClient _http = new();
        private readonly RaftNodes _nodes;
        private readonly string? _ending;
        private int _leader;
        private long _writes;

        private Cluster(string data, Build build, string name, string? ending)
        {
            (Name, _ending) = (build.NameOf(name), ending);
            _nodes = new RaftNodes(_http, data, Variables) { Build = build };
        }

        public string Name { get; }

        public IReadOnlyCollection<int> Processes => _nodes.Processes;

        public long Writes => Interlocked.Read(ref _writes);

        /// <param name="build">The program.</param>
        /// <param name="name">The name under which the figures are printed.</param>
        /// <param name="ending">What follows the UUID in a key; null for no key.</param>
        public static Start<Cluster> Of(Build build, string name, string? ending) => async (data, cancellationToken) =>
        {
            var cluster = new Cluster(data, build, name, ending);
            try
            {
                await cluster._nodes.StartAsync();
                (cluster._leader, _) = await cluster._nodes.SettledAsync(cancellationToken);
                return cluster;
            }
            catch
            {
                await cluster.DisposeAsync();
                throw;
            }
        };

        public Task<LoadResult> RunAsync(Load load, TimeSpan time, CancellationToken cancellationToken)
        {
            var url = _nodes.Urls[_leader];
            return LoadGenerator.RunAsync(load.Clients, time, (_, number) => PutAsync(url, number), cancellationToken);
        }

        public async Task<TimeSpan> CompiledAsync(CancellationToken cancellationToken)
        {
            var compiled = JitInfo.GetCompilationTime();
            foreach (var url in _nodes.Urls)
                compiled += Warmup.CompiledIn(await _http.GetStringAsync($"{url}/metrics", cancellationToken)) ?? TimeSpan.Zero;
            return compiled;
        }

        /// <summary>Takes a snapshot. Returns its size, and that of the node's folder without write-ahead logs.</summary>
        /// <summary>The size of a folder would say more about its free pages than about the keys.</summary>
        public async Task<long> MeasureAsync(CancellationToken cancellationToken)
        {
            using var answer = await _http.PostAsJsonAsync($"{_nodes.Urls[_leader]}/api/snapshot", new { }, cancellationToken);
            var taken = await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<SnapshotAnswer>(cancellationToken);
            return taken!.Bytes;
        }

        public async ValueTask DisposeAsync()
        {
            await _nodes.DisposeAsync();
            _http.Dispose();
        }

        private async Task PutAsync(string url, int number)
        {
            using var request = new HttpRequestMessage(HttpMethod.Put, $"{url}/api/kv/{Load.KeyOf(number)}");
            request.Content = new ByteArrayContent(Load.Payload);
            if (_ending is not null) request.Headers.Add("Idempotency-Key", $"{Guid.NewGuid()}{_ending}");
            using var answer = await _http.SendAsync(request);
            answer.EnsureSuccessStatusCode();
            Interlocked.Increment(ref _writes);
        }
    }
}
