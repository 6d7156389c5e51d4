using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Telemetry;
using Raft.Releases.Hosts;
using Raft.ReplicatedActors;

namespace Raft.Releases.Surfaces;

/// <summary>The code that this program was built with, running, so that its surfaces can be read.</summary>
internal sealed class Product : IAsyncDisposable
{
    private static readonly Dictionary<string, Func<Product, Task<IEnumerable<string>>>> Readers = new()
    {
        ["api"] = product => Task.FromResult(PackageFacts.Api(product._root, "PublicAPI.*.txt")),
        ["packages"] = product => Task.FromResult(PackageFacts.Names(product._root)),
        ["services"] = _ => Task.FromResult(PackageFacts.Services),
        ["commands"] = _ => Task.FromResult(CommandFacts.All),
        ["json"] = product => product.Output.JsonAsync(),
        ["exit-codes"] = product => product.Output.ExitCodesAsync(),
        ["variables"] = async product => [.. SettingFacts.Variables, .. await product._hook.ReadAsync()],
        ["hocon-keys"] = product => Task.FromResult(SettingFacts.Keys(product._root)),
        ["hocon-classes"] = product => Task.FromResult(SettingFacts.Classes(product._root)),
        ["metrics"] = product => product.MetricsAsync(),
        ["openapi-node"] = product => product.OpenApiAsync(product._node.Url),
        ["openapi-dev"] = product => product.OpenApiAsync(product._dev.Url),
        ["openapi-service"] = product => product.OpenApiAsync(product._service.Urls.Single()),
    };

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("raft-surfaces-");
    private readonly string _root;
    private readonly RoleHookProbe _hook;
    private HostedNode _node = null!, _dev = null!;
    private WebApplication _service = null!, _samples = null!;

    private Product(string root) => (_root, _hook) = (root, new RoleHookProbe(_folder.FullName));

    public static IEnumerable<string> Surfaces => Readers.Keys;

    private OutputFacts Output => new(_dev.Url, _samples.Urls.Single(), _folder.FullName);

    /// <param name="root">The repository that has the code.</param>
    public static async Task<Product> StartAsync(string root)
    {
        var product = new Product(root);
        string Folder(string name) => Path.Combine(product._folder.FullName, name);
        product._node = await HostedNode.StartAsync(
            Folder("node"),
            ("RAFT_CERTS", Folder("certs")),
            ("RAFT_CERTS_AUTO", "1"),
            ("RAFT_HTTPS", "1"),
            ("RAFT_ON_LEADER", product._hook.Script));
        product._dev = await HostedNode.StartDevAsync(Folder("dev"));
        product._service = await EmbeddedService.StartAsync(Folder("service"), (_, _, _) => Task.CompletedTask);
        product._samples = await SampleServer.StartAsync(
            await product.DocumentAsync(product._node.Url), await product.DocumentAsync(product._service.Urls.Single()));
        return product;
    }

    /// <summary>Returns the facts of one of the <see cref="Surfaces"/>, sorted.</summary>
    public async Task<SortedSet<string>> ReadAsync(string surface) => new(await Readers[surface](this), StringComparer.Ordinal);

    public async ValueTask DisposeAsync()
    {
        await _samples.DisposeAsync();
        await Task.WhenAll(_service.StopAsync(), _dev.DisposeAsync().AsTask(), _node.DisposeAsync().AsTask());
        await _service.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    private async Task<IEnumerable<string>> OpenApiAsync(string server) => new OpenApiFacts(await DocumentAsync(server)).All;

    private async Task<JsonNode> DocumentAsync(string server)
    {
        var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.CertificateChainPolicy =
            new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        handler.SslOptions.CertificateChainPolicy.CustomTrustStore.ImportFromPemFile($"{_folder.FullName}/certs/ca.pem");
        using var http = new HttpClient(handler);
        return JsonNode.Parse(await http.GetStringAsync($"{server}/openapi.json"))!;
    }

    /// <summary>The name in Prometheus depends on the unit and the kind of an instrument, too.</summary>
    private async Task<IEnumerable<string>> MetricsAsync()
    {
        await _service.Services.GetRequiredService<IActorClient>().Get<Account>("ann").AskAsync(new Deposit(1));
        var instruments = new ConcurrentQueue<Instrument>();
        using var listener = new MeterListener { InstrumentPublished = (instrument, _) => instruments.Enqueue(instrument) };
        listener.Start();
        return
            from instrument in instruments
            where instrument.Meter.Name == RaftTelemetry.Name
            let kind = instrument.GetType().Name.Split('`')[0].Replace("Observable", "", StringComparison.Ordinal)
            select $"{instrument.Meter.Name}: {instrument.Name} is a {kind}{(instrument.Unit is { } unit ? $" of {unit}" : "")}";
    }
}
