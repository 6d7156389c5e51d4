using System.Diagnostics;
using System.Globalization;
using Npgsql;

namespace Raft.Testing;

/// <summary>
/// A private PostgreSQL server on a loopback port of its own, with its data in a temporary folder. It refuses to run as root, so
/// there it runs as the user of Debian's package.
/// </summary>
public sealed class PostgresServer : IAsyncDisposable
{
    /// <summary>The user of the server and of its databases.</summary>
    private const string User = "postgres";

    /// <summary>The file with the server's process id, which exists while the server runs.</summary>
    private const string ProcessFile = "postmaster.pid";

    private static readonly Lazy<Task<PostgresServer>> OfAllTests = new(StartForAllTestsAsync);
    private static int _databases;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("raft-postgres-");
    private readonly int _port = RaftProcess.FreePorts(1);

    /// <summary>The folder of the newest installed version's programs; null if PostgreSQL is not installed.</summary>
    public static string? Programs { get; } = new[] { "/usr/lib/postgresql" }
        .Where(Directory.Exists)
        .SelectMany(Directory.EnumerateDirectories)
        .OrderByDescending(folder => folder, StringComparer.Ordinal)
        .Select(folder => Path.Combine(folder, "bin"))
        .FirstOrDefault(folder => File.Exists(Path.Combine(folder, "initdb")));

    /// <summary>Creates an empty database in a server that the tests of this process share.</summary>
    /// <returns>Its connection string.</returns>
    public static async Task<string> NewDatabaseAsync() => await (await OfAllTests.Value).CreateDatabaseAsync();

    /// <summary>Starts a server.</summary>
    /// <param name="settings">Settings that differ from the defaults, such as <c>fsync=off</c>.</param>
    public static Task<PostgresServer> StartAsync(params string[] settings) =>
        StartAsync(["initdb", "-A", "trust", "-E", "UTF8"], settings);

    /// <summary>Starts a server that copies this one, and then follows it.</summary>
    /// <param name="name">Its name in <c>synchronous_standby_names</c>.</param>
    public Task<PostgresServer> StartStandbyAsync(string name) =>
        StartAsync(["pg_basebackup", "-h", "127.0.0.1", "-p", $"{_port}", "-R", "-c", "fast"], [$"cluster_name={name}"]);

    /// <summary>Makes a standby the primary.</summary>
    public Task PromoteAsync() => RunProgramAsync("pg_ctl", "promote", "-w", "-D", Data);

    /// <summary>The server as one of the hosts of a connection string.</summary>
    public string Address => $"127.0.0.1:{_port}";

    private static async Task<PostgresServer> StartAsync(string[] create, string[] settings)
    {
        var server = new PostgresServer();
        try
        {
            if (Environment.IsPrivilegedProcess) await RunAsync("chown", [User, server._folder.FullName]);
            await server.RunProgramAsync(create[0], [.. create[1..], "-D", server.Data, "-U", User, "--no-sync"]);
            await server.StartAgainAsync(settings);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>The id of the server's first process, whose children are all others.</summary>
    public int ProcessId =>
        int.Parse(File.ReadLines(Path.Combine(Data, ProcessFile)).First(), CultureInfo.InvariantCulture);

    private string Data => Path.Combine(_folder.FullName, "data");

    /// <summary>Starts the server after it was killed.</summary>
    public Task StartAgainAsync(params string[] settings) => RunProgramAsync(
        "pg_ctl", "start", "-w", "-D", Data, "-l", Path.Combine(_folder.FullName, "log"), "-o",
        $"-p {_port} -k {_folder.FullName} -c listen_addresses=127.0.0.1 {string.Concat(settings.Select(s => $"-c {s} "))}");

    /// <summary>Ends all processes of the server at once, without a checkpoint, like a crash.</summary>
    public Task KillAsync() => RunProgramAsync("pg_ctl", "stop", "-m", "immediate", "-D", Data);

    /// <summary>Creates an empty database.</summary>
    /// <returns>Its connection string.</returns>
    public async Task<string> CreateDatabaseAsync()
    {
        var name = $"test_{Interlocked.Increment(ref _databases)}";
        await using var connection = new NpgsqlConnection(ConnectionTo(User) + ";Pooling=False");
        await connection.OpenAsync();
        await using var create = new NpgsqlCommand($"CREATE DATABASE {name}", connection);
        await create.ExecuteNonQueryAsync();
        return ConnectionTo(name);
    }

    public async ValueTask DisposeAsync()
    {
        if (File.Exists(Path.Combine(Data, ProcessFile))) await KillAsync();
        _folder.Delete(recursive: true);
    }

    private static async Task<PostgresServer> StartForAllTestsAsync()
    {
        var server = await StartAsync("max_connections=300");
        AppDomain.CurrentDomain.ProcessExit += (_, _) => server.DisposeAsync().AsTask().Wait();
        return server;
    }

    private string ConnectionTo(string database) => $"Host=127.0.0.1;Port={_port};Username={User};Database={database}";

    private Task RunProgramAsync(string program, params string[] args)
    {
        string[] command = [Path.Combine(Programs!, program), .. args];
        return Environment.IsPrivilegedProcess
            ? RunAsync("runuser", ["-u", User, "--", .. command], _folder.FullName)
            : RunAsync(command[0], command[1..], _folder.FullName);
    }

    /// <summary>The server inherits the output of pg_ctl: whoever read it would wait for the server.</summary>
    private static async Task RunAsync(string program, string[] args, string folder = "/")
    {
        using var process = Process.Start(new ProcessStartInfo("sh", ["-c", "exec \"$@\" >/dev/null", "sh", program, .. args])
        {
            WorkingDirectory = folder,
        })!;
        await process.WaitForExitAsync();
        if (process.ExitCode != 0)
            throw new InvalidOperationException($"{program} {string.Join(' ', args)} ended with exit code {process.ExitCode}.");
    }
}
