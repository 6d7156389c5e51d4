using System.CommandLine;

namespace Raft.Benchmarks.Processes;

/// <summary>A build of <c>raft</c> and of the libraries beside it.</summary>
/// <param name="Folder">The folder of its <c>raft.dll</c>; null for the build that the benchmark was built with.</param>
internal sealed record Build(string? Folder)
{
    /// <summary>The build that the benchmark was built with.</summary>
    public static readonly Build Own = new(Folder: null);

    private const string Raft = "raft.dll";

    /// <summary>The program, for <see cref="RaftProcess"/>.</summary>
    public string Program => Folder is null ? Raft : Path.GetFullPath(Path.Combine(Folder, Raft));

    /// <summary>The file with the settings of the runtime, such as those of the garbage collector.</summary>
    public string RuntimeConfig =>
        Path.GetFullPath(Path.Combine(Folder ?? AppContext.BaseDirectory, "raft.runtimeconfig.json"));

    /// <summary>Creates the option that names builds.</summary>
    public static Option<Build[]> Option() => new("--raft")
    {
        Description = "A folder with raft.dll and its libraries, as dotnet publish writes it, to be measured instead of this "
            + "build. Several take turns.",
        HelpName = "FOLDER",
        DefaultValueFactory = _ => [Own],
        CustomParser = result =>
        {
            Build[] builds = [.. result.Tokens.Select(token => new Build(token.Value)).Distinct()];
            foreach (var build in builds.Where(b => !File.Exists(b.Program))) result.AddError($"{build.Folder} has no {Raft}.");
            return builds;
        },
    };

    /// <summary>Returns the name under which the figures of a system of this build are printed.</summary>
    public string NameOf(string system) => Folder is null ? system : $"{system}, {Folder}";

    /// <summary>Returns the benchmark's program with the libraries of this build, which need the types that it uses.</summary>
    /// <param name="data">A folder in which it may be put together.</param>
    public string Benchmark(string data)
    {
        var own = typeof(Build).Assembly.Location;
        if (Folder is null) return own;
        var mixed = Directory.CreateDirectory(Path.Combine(data, "program")).FullName;
        foreach (var entry in Directory.GetFileSystemEntries(AppContext.BaseDirectory))
        {
            var name = Path.GetFileName(entry);
            var given = Path.GetFullPath(Path.Combine(Folder, name));

            // The benchmark needs today's versions of the other packages.
            var isGiven = name.StartsWith("raft.", StringComparison.OrdinalIgnoreCase) && Path.Exists(given);

            // The runtime looks for libraries beside the real file of the program.
            if (entry == own) File.Copy(entry, Path.Combine(mixed, name));
            else File.CreateSymbolicLink(Path.Combine(mixed, name), isGiven ? given : entry);
        }

        return Path.Combine(mixed, Path.GetFileName(own));
    }

    /// <summary>The name of the build in the help.</summary>
    public override string ToString() => Folder ?? "this build";
}
