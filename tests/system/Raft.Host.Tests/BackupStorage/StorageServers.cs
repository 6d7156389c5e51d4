using Amazon.S3;
using Azure.Storage.Blobs;
using Xunit;

namespace Raft.Host.Tests.BackupStorage;

/// <summary>
/// Installs and starts SeaweedFS and Azurite on loopback, each with one bucket. It points the variables of this process at them,
/// so their tests share one collection.
/// </summary>
public sealed class StorageServers : IAsyncLifetime
{
    public const string Bucket = "backups";

    private const string User = "test";
    private const string Secret = "dGVzdA==";

    private static readonly TimeSpan InstallTimeout = TimeSpan.FromMinutes(10);
    private static readonly string Tools =
        Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache", "raft-storage-servers");

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("raft-storage-");
    private readonly int _port = RaftProcess.FreePorts(9);
    private readonly List<ChildProcess> _servers = [];

    private string S3Endpoint => $"http://127.0.0.1:{_port}";

    private string AzureConnection =>
        $"DefaultEndpointsProtocol=http;AccountName={User};AccountKey={Secret};BlobEndpoint=http://127.0.0.1:{_port + 8}/{User}";

    public AmazonS3Client NewS3Client() =>
        new(User, Secret, new AmazonS3Config { ServiceURL = S3Endpoint, ForcePathStyle = true });

    public async Task InitializeAsync()
    {
        // They stay set, so that no late call can reach a real account.
        (string, string?)[] variables =
        [
            ("AWS_ACCESS_KEY_ID", User), ("AWS_SECRET_ACCESS_KEY", Secret), ("AWS_SESSION_TOKEN", null), ("AWS_PROFILE", null),
            ("AWS_ENDPOINT_URL_S3", S3Endpoint), ("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "false"), ("AWS_REGION", "us-east-1"),
            ("AWS_EC2_METADATA_DISABLED", "true"), ("AZURE_STORAGE_CONNECTION_STRING", AzureConnection),
        ];
        foreach (var (name, value) in variables) Environment.SetEnvironmentVariable(name, value);
        Assert.StartsWith(S3Endpoint, new AmazonS3Config().ServiceURL);
        await StartSeaweedAsync();
        await StartAzuriteAsync();
    }

    public async Task DisposeAsync()
    {
        foreach (var server in _servers) await server.DisposeAsync();
        _data.Delete(recursive: true);
    }

    private static async Task InstallAsync(string program, params string[] command)
    {
        if (File.Exists(program)) return;
        await using var installer = new ChildProcess(command);
        await installer.WaitForExitAsync().WaitAsync(InstallTimeout);
        Assert.True(await installer.ExitCodeAsync() == 0, installer.Output);
    }

    private async Task StartSeaweedAsync()
    {
        var (home, program) = ($"{Tools}/seaweedfs", $"{Tools}/seaweedfs/bin/weed");
        await InstallAsync(
            program, "micromamba", "create", "-y", "-p", home, "-c", "conda-forge", "--override-channels", "seaweedfs=4.18");
        _servers.Add(new ChildProcess(
        [
            program, "-logtostderr", "server", $"-dir={_data.CreateSubdirectory("s3")}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
            "-master.telemetry=false", "-master.peers=none", "-master.volumeSizeLimitMB=1024", "-volume.max=100",
            "-s3", $"-s3.port={_port}", $"-s3.port.grpc={_port + 1}", "-s3.port.iceberg=0",
            $"-master.port={_port + 2}", $"-master.port.grpc={_port + 3}", $"-volume.port={_port + 4}",
            $"-volume.port.grpc={_port + 5}", $"-filer.port={_port + 6}", $"-filer.port.grpc={_port + 7}",
        ]));
        await _servers[^1].UntilAsync("Start Seaweed S3 API Server");
        using var client = NewS3Client();
        await client.PutBucketAsync(Bucket);
    }

    private async Task StartAzuriteAsync()
    {
        var (home, program) = ($"{Tools}/azurite", $"{Tools}/azurite/node_modules/.bin/azurite-blob");
        await InstallAsync(program, "npm", "install", "--prefix", home, "--ignore-scripts", "--no-audit", "azurite@3.38.0");
        string[] command =
        [
            program, "--blobHost", "127.0.0.1", "--blobPort", $"{_port + 8}", "--disableTelemetry", "--silent",
            "--location", _data.CreateSubdirectory("azure").FullName,
        ];
        _servers.Add(new ChildProcess(command, [new("AZURITE_ACCOUNTS", $"{User}:{Secret}")]));
        await _servers[^1].UntilAsync("successfully listens");
        var options = new BlobClientOptions(BlobClientOptions.ServiceVersion.V2024_11_04);
        await new BlobContainerClient(AzureConnection, Bucket, options).CreateAsync();
    }
}

[CollectionDefinition(nameof(StorageServers))]
public sealed class SharedStorageServers : ICollectionFixture<StorageServers>;
