using Raft.ReplicatedActors.Machine;

namespace Raft.ReplicatedActors.Activations;

/// <summary>
/// Says what this build would misread of a group's data, on any replica and before a call meets it. Used on the turn.
/// </summary>
/// <param name="place">The program and the process.</param>
/// <param name="shapes">The group's shapes.</param>
internal sealed class ShapeWatch(Workplace place, GroupShapes shapes)
{
    /// <summary>A replica that replays its log passes through data that it no longer has.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);

    private const int MaxSentences = 32;

    private readonly HashSet<string> _said = new(StringComparer.Ordinal);
    private IDisposable? _look;

    /// <summary>What this build would misread, as sentences.</summary>
    public IEnumerable<string> Misread => shapes.InUse
        .SelectMany(shape => place.Catalog.Shapes.Misreadings(shape, shapes.History)).Distinct().Take(MaxSentences);

    public void Begin()
    {
        shapes.OnChanged = Review;
        if (shapes.History.Count > 0) Review();
    }

    public void End()
    {
        shapes.OnChanged = () => { };
        _look?.Dispose();
    }

    private void Review() => _look ??= place.Turns.Schedule(Delay, Look);

    private void Look()
    {
        _look = null;
        foreach (var why in Misread.Where(_said.Add)) place.Host.OnMisread(why);
    }
}
