using Raft.Simulation.Engine;

namespace Raft.Simulation.Clusters;

/// <summary>A user of the workload. It has one request in flight at a time, to any group, and pauses between requests.</summary>
internal sealed class Caller(SimulatedWorld world, int index)
{
    private const int RequestsInAHurry = 2;
    private const int Haste = 25;

    private readonly SeededRandom _requests = world.Random($"client c{index + 1}");
    private readonly SeededRandom _groups = world.Random($"groups of c{index + 1}");
    private SimulatedClient? _client;
    private int _hurries;
    private int _hurriedRequests;

    /// <summary>Whether a request is in flight.</summary>
    public bool IsWaiting => _client is { IsWaiting: true };

    /// <summary>The number of completed requests.</summary>
    public int Done { get; private set; }

    /// <summary>Works until it is stopped: a pause, a request, a pause …</summary>
    public void Work()
    {
        var (hurries, longest) = (_hurries, 2 * world.Options.ThinkTime);
        if (_hurriedRequests > 0) longest /= Haste;
        world.Loop.Schedule(_requests.Between(TimeSpan.Zero, longest), () =>
        {
            if (hurries == _hurries) Invoke();
        });
    }

    /// <summary>Ends its pause, and shortens those before its next few requests.</summary>
    public void Hurry()
    {
        _hurries++;
        _hurriedRequests = RequestsInAHurry;
        if (!IsWaiting) Work();
    }

    public void OnReturned(bool isDone)
    {
        if (isDone) Done++;
        Work();
    }

    private void Invoke()
    {
        if (!world.IsLoaded || IsWaiting || !world.MayInvoke()) return;
        if (_hurriedRequests > 0) _hurriedRequests--;

        // The first groups are busy, and the last ones have time to hibernate.
        var group = world.LiveGroups[_groups.Next(_groups.Next(world.LiveGroups.Count) + 1)];
        var request = group.Workload.NextRequest(index, _requests);
        var target = world.AllGroups[request.Group ?? group.Number];
        _client = target.Clients[index];
        _client.Invoke(target.Observer.Encode(request));
    }
}
