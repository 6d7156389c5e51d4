using System.Text.RegularExpressions;
using ArchUnitNET.Domain;

namespace Raft.Architecture.Tests.Folders;

/// <summary>
/// Which folder of a project may use which. Each row of the table names only folders of rows above it, so the arrows
/// cannot form a circle. The row of <see cref="Root"/>, if there is one, is for the files beside the folders.
/// </summary>
internal sealed partial record Arrows
{
    /// <summary>Stands for the files beside the folders.</summary>
    public const string Root = "";

    private Arrows(string project, IReadOnlyList<(string Folder, string[] MayUse)> rows)
    {
        Project = project;
        Namespace = project[project.IndexOf("Raft.", StringComparison.Ordinal)..].Replace('/', '.');
        Rows = rows;
    }

    /// <summary>The project's folder, as <c>src/Raft.Actors</c>.</summary>
    public string Project { get; }

    /// <summary>The project's root namespace, which is its folder's name.</summary>
    public string Namespace { get; }

    public IReadOnlyList<(string Folder, string[] MayUse)> Rows { get; }

    /// <summary>The directories that group the folders, lowest first. They are not part of the namespaces.</summary>
    public IReadOnlyList<string> Areas { get; init; } = [];

    /// <summary>Beginnings of paths whose namespace a release has fixed, and the path that this namespace stands for.</summary>
    public IReadOnlyList<(string Path, string Namespace)> Released { get; init; } = [];

    /// <summary>The project's files.</summary>
    public IEnumerable<(string Path, string Text)> Sources => Repository.Sources(Project);

    public static Arrows Of(string project, IReadOnlyList<(string Folder, string[] MayUse)> rows) => new(project, rows);

    /// <summary>The first folder of a path within its area; <see cref="Root"/> for a file beside the folders.</summary>
    public string FolderOf(string path) => WithoutArea(path).Split('/') is [var folder, _, ..] ? folder : Root;

    /// <summary>The namespace that a file must declare.</summary>
    public string NamespaceOf(string path)
    {
        var (from, to) = Released.FirstOrDefault(kept => path.StartsWith(kept.Path, StringComparison.Ordinal));
        return string.Join('.', [Namespace, .. (from is null ? WithoutArea(path) : to + path[from.Length..]).Split('/')[..^1]]);
    }

    /// <summary>One sentence for each arrow between the types that the table does not have.</summary>
    public IEnumerable<string> Violations(IReadOnlyList<IType> types)
    {
        var declared = (
            from file in Sources
            from name in TypeName().Matches(file.Text)
            select (Type: $"{NamespaceOf(file.Path)}.{name.Groups[1]}", Folder: FolderOf(file.Path))).Distinct().ToDictionary();
        string? FolderOfType(IType type) =>
            declared.GetValueOrDefault(type.FullName.Split('+', '`')[0]) ?? FolderOfNamespace(type.Namespace.FullName);
        var folders = types.Select(type => (type, Folder: FolderOfType(type)))
            .Where(found => found.Folder is not null)
            .DistinctBy(found => found.type.FullName) // A linked file is in two assemblies.
            .ToDictionary(found => found.type.FullName, found => (found.type, Folder: found.Folder!));
        return (
            from user in folders.Values
            from dependency in user.type.Dependencies
            from used in dependency.TargetGenericArguments.Select(argument => argument.Type).Append(dependency.Target)
            where !used.IsGenericParameter && Equals(used.Assembly, user.type.Assembly) && folders.ContainsKey(used.FullName)
            let folder = folders[used.FullName].Folder
            where !MayUse(user.Folder, folder)
            select $"{user.type.FullName} uses {used.Name}: {NameOf(user.Folder)} must not use {NameOf(folder)}.").Distinct();
    }

    /// <summary>The same for the using directives of files. A constant leaves no other trace of where it came from.</summary>
    public IEnumerable<string> Violations(IEnumerable<(string Path, string Text)> sources) =>
        from file in sources
        from line in file.Text.Split('\n')
        where line.StartsWith("using ", StringComparison.Ordinal)
        let used = FolderOfNamespace(line.TrimEnd(';').Split(' ')[^1])
        where used is not null && !MayUse(FolderOf(file.Path), used)
        select $"{Project}/{file.Path}: {NameOf(FolderOf(file.Path))} must not use {NameOf(used)}.";

    [GeneratedRegex(@"^(?:[a-z]+ )+(?:class|record|struct|interface|enum) ([A-Z]\w*)", RegexOptions.Multiline)]
    private static partial Regex TypeName();

    private static string NameOf(string folder) => folder == Root ? "the root" : folder;

    /// <summary>Files that stand directly in an area form the folder of its name.</summary>
    private string WithoutArea(string path) =>
        path.Split('/') is [var area, _, _, ..] && Areas.Contains(area) ? path[(area.Length + 1)..] : path;

    /// <returns>Null for a namespace outside the table.</returns>
    private string? FolderOfNamespace(string space) =>
        space == Namespace ? Root
        : Rows.Select(row => (Path: $"{row.Folder}/", Namespace: $"{row.Folder}/")).Concat(Released)
            .Where(one => $"{space}.".StartsWith($"{Namespace}.{one.Namespace.Replace('/', '.')}", StringComparison.Ordinal))
            .OrderByDescending(one => one.Namespace.Length).Select(one => FolderOf(one.Path)).FirstOrDefault();

    private bool MayUse(string folder, string used) =>
        folder == used || Rows.Any(row => row.Folder == folder && row.MayUse.Contains(used));
}
