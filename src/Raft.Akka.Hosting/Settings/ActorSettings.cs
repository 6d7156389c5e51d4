using System.Globalization;
using Raft.Actors.Configuration;
using Raft.ReplicatedActors.Hosting;

namespace Raft.Hosting.Settings;

/// <summary>The section <c>Raft:Actors</c>: the plain values of <see cref="ReplicatedActorsOptions"/>.</summary>
internal static class ActorSettings
{
    private static readonly Type[] Kinds = [typeof(int), typeof(long), typeof(TimeSpan), typeof(bool)];

    /// <summary>Returns what sets the options that the section has.</summary>
    public static Action<ReplicatedActorsOptions> Read(SectionReader read)
    {
        var values = typeof(ReplicatedActorsOptions).GetProperties()
            .Where(property => Kinds.Contains(property.PropertyType))
            .Select(property => (Property: property, Value: ValueOf(read, $"Actors:{property.Name}", property.PropertyType)))
            .Where(one => one.Value is not null)
            .ToList();
        return options => values.ForEach(one => one.Property.SetValue(options, one.Value));
    }

    private static object? ValueOf(SectionReader read, string key, Type type) =>
        type == typeof(TimeSpan) ? read.Value(key, "a duration with its unit, such as 30s", DurationText.Parse)
        : type == typeof(bool) ? read.Value(key, "true or false", bool.Parse)
        : type == typeof(long) ? (object?)read.Value(key, "a size such as 4GiB", SizeText.Parse)
        : key.EndsWith("Bytes", StringComparison.Ordinal)
            ? read.Value(key, "a size such as 512KiB", text => checked((int)SizeText.Parse(text)))
        : read.Value(key, "a whole number", text => int.Parse(text, CultureInfo.InvariantCulture));
}
