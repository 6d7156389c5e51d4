using System.Text.Encodings.Web;
using System.Text.Json;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;

namespace Raft.ReplicatedActors.Hosting;

/// <summary>Makes in a unit test the check that a node makes when it starts, so that it fails before the deployment.</summary>
public static class ActorShapes
{
    /// <summary>
    /// Fails if the program would misread what an earlier build has stored. The file has the shapes of those builds; commit it
    /// with your code. If all is well, the program's new shapes are added to it. If the file is missing, it is written and the
    /// check fails once.
    /// </summary>
    /// <example><code>ActorShapes.Verify("shapes.json", actors =&gt; actors.Add&lt;Account&gt;());</code></example>
    /// <param name="path">The file. A relative path begins at the folder of the test project.</param>
    /// <param name="configure">Adds the actors, their migrations and their effects, as for <c>WithReplicatedActors</c>.</param>
    /// <param name="events">The types of the events. A base class or an interface stands for those in its assembly.</param>
    /// <exception cref="ActorDefinitionException">
    /// Something would be misread, the actors are not valid, or the file is new or damaged; the message says which.
    /// </exception>
    public static void Verify(string path, Action<ReplicatedActorsOptions> configure, params IEnumerable<Type> events)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        ArgumentNullException.ThrowIfNull(configure);
        ArgumentNullException.ThrowIfNull(events);
        var options = new ReplicatedActorsOptions();
        configure(options);
        var (catalog, file) = (options.ToCatalog(), Path.GetFullPath(path, ProjectFolder()));
        NamedShape[] own = [.. ShapesOf(catalog, options.Receivers.Values.Select(one => one.Effect), events)];
        var isNew = !File.Exists(file);
        var recorded = isNew ? [] : Read(file);
        var history = recorded.Aggregate(ShapeHistory.Empty, (known, shape) => known.With(shape));
        var gone = recorded.Where(shape => shape.Stored.Kind.Length == 0 && !own.Any(shape.IsNamedLike))
            .Where(shape => !catalog.Kinds.Any(kind => kind.HasGivenUp(shape.Stored.FullType))).Select(NotListed);
        var replaced = catalog.Shapes.Kinds.Find(history, isOnlyGroup: true).Values.Select(held => held.Why);
        string[] found =
            [.. recorded.SelectMany(shape => catalog.Shapes.Misreadings(shape, history)).Union(gone).Union(replaced)];
        if (found.Length > 0)
            throw new ActorDefinitionException(
                $"{string.Join(Environment.NewLine, found)}{Environment.NewLine}If no such data is stored anywhere, remove its "
                + $"entries from {file}.");
        if (own.Any(shape => history.Find(shape.Id) is null)) Write(file, recorded.Concat(own).DistinctBy(shape => shape.Id));
        if (isNew) throw new ActorDefinitionException($"{file} was missing, and has been written: commit it, and test again.");
    }

    private static IEnumerable<NamedShape> ShapesOf(ActorCatalog catalog, IEnumerable<Type> effects, IEnumerable<Type> events) =>
    [
        catalog.Shapes.Kinds.Program,
        .. catalog.Shapes.OfActors(),
        .. Sorted(effects).Select(type => catalog.Shapes.Of(ShapeRole.Effect, "", type)),
        .. Sorted(events.SelectMany(ClassesOf)).Select(type => catalog.Shapes.Of(ShapeRole.Event, "", type)),
    ];

    private static string NotListed(NamedShape shape) =>
        $"{shape.Subject} is not among the program's types. If it was renamed, give it [StoredName(\"{shape.Stored.Type}\")].";

    private static IEnumerable<Type> Sorted(IEnumerable<Type> types) =>
        types.Distinct().OrderBy(type => StoredName.Of(type).Full, StringComparer.Ordinal);

    private static IEnumerable<Type> ClassesOf(Type type) =>
        (type.IsSealed ? [type] : type.Assembly.GetTypes().Where(type.IsAssignableFrom).Append(type))
        .Where(one => !one.IsAbstract && !one.ContainsGenericParameters);

    /// <summary>Tests run in their output folder, and a file there would not be committed.</summary>
    private static string ProjectFolder()
    {
        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (folder.EnumerateFiles("*.?sproj").Any() || Path.Exists(Path.Join(folder.FullName, ".git")))
                return folder.FullName;
        }

        return Environment.CurrentDirectory;
    }

    private static NamedShape[] Read(string file)
    {
        try
        {
            var entries = JsonSerializer.Deserialize(File.ReadAllText(file), ShapeJson.Default.ListShapeEntry)
                ?? throw new JsonException("It has no list.");
            return [.. entries.Select((one, at) => one?.ToShape(at) ?? throw new JsonException($"Entry {at + 1} is damaged."))];
        }
        catch (JsonException e)
        {
            throw new ActorDefinitionException(
                $"{file} is not a file of shapes, so restore it from version control: {e.Message}");
        }
    }

    private static void Write(string file, IEnumerable<NamedShape> shapes)
    {
        var options = new JsonSerializerOptions(ShapeJson.Default.Options)
        {
            WriteIndented = true,
            NewLine = "\n",
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        };
        var text = JsonSerializer.Serialize([.. shapes.Select(ShapeEntry.Of)], new ShapeJson(options).ListShapeEntry);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text + "\n");
    }
}
