namespace Raft.Testing;

/// <summary>The real <c>raft</c> program in its own process.</summary>
public sealed class RaftProcess : ChildProcess
{
    private const string Program = "raft.dll";

    /// <summary>They are below the ports that the system gives to outgoing connections.</summary>
    private static readonly PortPool Ports = new(first: 20_000, blocks: 60);

    private RaftProcess(string[] args, Dictionary<string, string>? environment, IReadOnlyList<string>? launcher, string program)
        : base(
            [.. launcher ?? [], "dotnet", Path.Combine(AppContext.BaseDirectory, program), .. args],
            program == Program ? [new("RAFT_BOOTSTRAP_DELAY", "0s"), .. VariablesOf(args, environment)] : environment?.ToArray())
    {
    }

    /// <summary>
    /// Returns the variables of a command in a test. A node or a gateway needs no token, unless they have <c>RAFT_HTTPS</c> or
    /// <c>RAFT_REQUIRE_TOKENS</c>; a test of the default sets the latter to an empty text.
    /// </summary>
    public static Dictionary<string, string> VariablesOf(string[] args, Dictionary<string, string>? given)
    {
        Dictionary<string, string> all = new(given ?? []);
        if (args is ["node" or "gateway", ..] && !all.ContainsKey("RAFT_HTTPS")) all.TryAdd("RAFT_REQUIRE_TOKENS", "0");
        return all;
    }

    /// <summary>Starts the program and waits until it prints a line.</summary>
    /// <param name="readyLine">A part of the line to wait for.</param>
    /// <param name="args">The arguments of <c>raft</c>.</param>
    /// <param name="environment">Variables that override the inherited ones.</param>
    /// <param name="launcher">A command that executes the program in its last arguments, such as <c>nsenter</c>.</param>
    /// <param name="program">The program: a file beside this assembly, or its full path.</param>
    /// <param name="began">Called with the process id as soon as the process runs.</param>
    public static async Task<RaftProcess> StartAsync(
        string readyLine,
        string[] args,
        Dictionary<string, string>? environment = null,
        IReadOnlyList<string>? launcher = null,
        string program = Program,
        Action<int>? began = null)
    {
        var raft = new RaftProcess(args, environment, launcher, program);
        began?.Invoke(raft.Id);
        try
        {
            await raft.UntilAsync(readyLine);
            return raft;
        }
        catch
        {
            await raft.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts the program, and waits for nothing. It gets SIGHUP, which tests under <c>nohup</c> ignore.</summary>
    public static RaftProcess Launch(string[] args) =>
        new(args, environment: null, OperatingSystem.IsLinux() ? ["env", "--default-signal=HUP"] : [], Program);

    /// <summary>Runs the program to its end.</summary>
    public static async Task<(int ExitCode, string Output)> RunAsync(
        string[] args,
        Dictionary<string, string>? environment = null,
        IReadOnlyList<string>? launcher = null,
        string program = Program)
    {
        await using var raft = new RaftProcess(args, environment, launcher, program);
        return (await raft.ExitCodeAsync(), raft.Output);
    }

    /// <inheritdoc cref="PortPool.Take"/>
    public static int FreePorts(int count) => Ports.Take(count);
}
