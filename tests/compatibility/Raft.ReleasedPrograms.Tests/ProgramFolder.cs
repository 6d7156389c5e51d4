namespace Raft.ReleasedPrograms.Tests;

/// <summary>A working directory with a compiled program, its settings, and links to the libraries of these tests.</summary>
internal sealed class ProgramFolder : IDisposable
{
    private static readonly string[] HostFiles = ["deps.json", "runtimeconfig.json"];

    private readonly TempFolder _folder = new();
    private readonly KeyValuePair<string, string>[] _variables;

    /// <param name="program">The program.</param>
    /// <param name="assemblies">Its assemblies, by name.</param>
    /// <param name="steps">The exceptions whose remedies it gets.</param>
    public ProgramFolder(FrozenProgram program, Dictionary<string, byte[]> assemblies, List<ExpectedFailure> steps)
    {
        _variables =
        [
            new("ASPNETCORE_TEST_CONTENTROOT_SERVICE", _folder.Path),
            .. from step in steps
               where step.Sets is not null
               let variable = step.Sets.GetValueOrDefault()
               select KeyValuePair.Create(variable.Key, variable.Value.Replace("$PWD", _folder.Path, StringComparison.Ordinal)),
        ];
        foreach (var entry in Directory.GetFileSystemEntries(AppContext.BaseDirectory))
            File.CreateSymbolicLink(PathOf(Path.GetFileName(entry)), entry);
        foreach (var (name, assembly) in assemblies)
        {
            File.WriteAllBytes(PathOf($"{name}.dll"), assembly);
            foreach (var ending in HostFiles)
                File.Copy(Path.ChangeExtension(typeof(ProgramFolder).Assembly.Location, ending), PathOf($"{name}.{ending}"));
        }

        foreach (var file in program.Files.Where(file => file.Path.StartsWith("Service/", StringComparison.Ordinal)))
        {
            var path = PathOf(file.Path["Service/".Length..]);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, steps.Select(step => step.Removes).OfType<string>()
                .Aggregate(file.Text, (text, setting) => text.Replace(setting, "", StringComparison.Ordinal)));
        }
    }

    public string PathOf(string file) => _folder.File(file);

    /// <summary>Starts an assembly in an environment of ASP.NET Core.</summary>
    public ChildProcess Start(string assembly, string environment, params string[] arguments) => new(
        ["sh", "-c", "cd \"$0\" && exec dotnet \"$@\"", _folder.Path, $"{assembly}.dll", .. arguments],
        [new("ASPNETCORE_ENVIRONMENT", environment), .. _variables]);

    public void Dispose() => _folder.Dispose();
}
