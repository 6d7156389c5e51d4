namespace Raft.Mutants;

/// <summary>The files of the repository that the mutants need.</summary>
internal sealed record WorkingCopy(string Root)
{
    /// <summary>The projects below <c>src</c> that mutants can change.</summary>
    public static IReadOnlyList<string> Libraries { get; } =
    [
        "Raft.Actors", "Raft.Actors.Lease", "Raft.Actors.Persistence", "Raft.Actors.Sql", "Raft.Coordination",
        "Raft.ReplicatedActors",
    ];

    public string Catalogue => PathOf("tests/faults/mutants/catalogue.txt");

    public string Artifacts => PathOf("artifacts/mutants");

    /// <summary>The working copy in which this program was built.</summary>
    public static WorkingCopy Find()
    {
        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (File.Exists(Path.Combine(folder.FullName, "Raft.Akka.sln"))) return new WorkingCopy(folder.FullName);
        }

        throw new MutantsException($"No folder above {AppContext.BaseDirectory} has Raft.Akka.sln.");
    }

    public string PathOf(string relative) => Path.GetFullPath(relative, Root);

    /// <summary>Returns the folder of the test project with this name.</summary>
    public string TestProject(string name) => TestProjects(name).Single();

    /// <summary>The sources of <see cref="Libraries"/>.</summary>
    public IReadOnlyList<SourceFile> LibrarySources() => [.. Libraries.SelectMany(library => Sources($"src/{library}"))];

    /// <summary>The C# files of the project in a folder, without those that the build generates.</summary>
    public IEnumerable<SourceFile> Sources(string folder) =>
        from entry in Directory.EnumerateFileSystemEntries(PathOf(folder))
        where Path.GetFileName(entry) is not ("bin" or "obj")
        from file in Directory.Exists(entry) ? Directory.GetFiles(entry, "*.cs", SearchOption.AllDirectories) : [entry]
        where Path.GetExtension(file) == ".cs"
        select new SourceFile(Path.GetFileName(folder), Path.GetRelativePath(PathOf(folder), file), File.ReadAllText(file));

    /// <summary>The names of the projects that have these tests, by <c>Class.Method</c>.</summary>
    /// <exception cref="MutantsException">A test does not exist.</exception>
    public IReadOnlyDictionary<string, string> ProjectsOf(IEnumerable<string> tests)
    {
        var sources = new Lazy<SourceFile[]>(() =>
            [.. TestProjects("*.Tests").Order(StringComparer.Ordinal).SelectMany(Sources)]);
        return tests.Distinct().ToDictionary(test => test, test =>
            sources.Value.FirstOrDefault(file => test.Split('.') is [var type, var method]
                && file.Text.Contains($"class {type}", StringComparison.Ordinal)
                && file.Text.Contains($" {method}(", StringComparison.Ordinal))?.Project
            ?? throw new MutantsException($"There is no test {test}."));
    }

    private IEnumerable<string> TestProjects(string pattern) =>
        Directory.GetDirectories(PathOf("tests")).SelectMany(kind => Directory.GetDirectories(kind, pattern));
}

/// <summary>A C# file, with its path below the folder of its project.</summary>
internal sealed record SourceFile(string Project, string Path, string Text);
