using Raft.Mutants.Catalogues;

namespace Raft.Mutants.Compiling;

/// <summary>The libraries with all mutants in them, and copies of programs that use them in place of the real ones.</summary>
internal sealed class MutatedBuild(WorkingCopy workingCopy)
{
    /// <summary>Compiles the libraries by their own project files. Nothing is compiled if nothing has changed.</summary>
    /// <exception cref="MutantsException">A mutant does not fit the sources, or does not compile.</exception>
    public async Task CompileAsync(IEnumerable<Mutant> mutants)
    {
        var sources = Schemata.Rewrite(workingCopy.LibrarySources(), mutants).ToLookup(file => file.Project);
        await Task.WhenAll(WorkingCopy.Libraries.Select(library =>
        {
            Write(Path.Combine(FolderOf(library), "sources"), sources[library]);
            return Programs.BuildAsync(
                workingCopy.PathOf($"src/{library}"),
                "--no-restore",
                "--no-dependencies",
                $"-p:CustomAfterMicrosoftCommonProps={workingCopy.PathOf("tests/faults/Raft.Mutants/Compiling/Mutated.props")}",
                $"-p:MutatedLibrary={library}",
                $"-p:MutatedFolder={FolderOf(library)}",
                "-p:Optimize=true;RunAnalyzers=false;TreatWarningsAsErrors=false;GenerateDocumentationFile=false");
        }));
    }

    /// <summary>Copies the ordinary build of a project below <c>tests</c>, with the mutated libraries.</summary>
    /// <returns>The path of the project's assembly in the copy.</returns>
    /// <exception cref="MutantsException">The project was not built.</exception>
    public string Install(string project)
    {
        var ownFolder = Path.GetRelativePath(workingCopy.PathOf("tests/faults/Raft.Mutants"), AppContext.BaseDirectory);
        var built = Path.Combine(workingCopy.TestProject(project), ownFolder);
        if (!File.Exists(Path.Combine(built, $"{project}.dll")))
            throw new MutantsException($"{project} has no {Programs.Configuration} build. Leave out --no-build.");

        var copy = FolderOf(project);
        if (Directory.Exists(copy)) Directory.Delete(copy, recursive: true);
        foreach (var file in Directory.EnumerateFiles(built, "*", SearchOption.AllDirectories))
        {
            var name = Path.GetRelativePath(built, file);
            var library = WorkingCopy.Libraries.FirstOrDefault(library => name == $"{library}.dll" || name == $"{library}.pdb");
            Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(copy, name))!);
            File.Copy(library is null ? file : Path.Combine(FolderOf(library), "bin", name), Path.Combine(copy, name));
        }

        return Path.Combine(copy, $"{project}.dll");
    }

    /// <summary>Leaves a file alone if it has its text already, so that MSBuild sees no change.</summary>
    private static void Write(string folder, IEnumerable<SourceFile> files)
    {
        Directory.CreateDirectory(folder);
        var texts = files.ToDictionary(file => Path.Combine(folder, file.Path), file => file.Text);
        foreach (var stale in Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Except(texts.Keys)) File.Delete(stale);
        foreach (var (path, text) in texts.Where(file => !File.Exists(file.Key) || File.ReadAllText(file.Key) != file.Value))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, text);
        }
    }

    private string FolderOf(string project) => Path.Combine(workingCopy.Artifacts, project);
}
