using Raft.Actors.Groups;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Backups;

/// <summary>
/// Takes one backup of all groups after the other, under the real <see cref="EffectsHold"/>. It belongs to no process, and
/// continues in events of the loop.
/// </summary>
/// <param name="world">The run.</param>
/// <param name="onBackup">Gets the snapshots of a backup that has succeeded.</param>
internal sealed class BackupOperator(SimulatedWorld world, Action<IReadOnlyList<ReadOnlyMemory<byte>>> onBackup)
{
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestDrain = TimeSpan.FromSeconds(1);

    /// <summary>How often a pause looks at its token, whose callbacks would run in the thread pool.</summary>
    private static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(50);

    private readonly SeededRandom _random = world.Random("backups");

    /// <summary>Called when all groups are held, before their snapshots are taken.</summary>
    public Action? OnHeld { get; init; }

    /// <summary>Why the last attempt has failed, as a sentence.</summary>
    public string Obstacle { get; private set; } = "None has ended.";

    /// <summary>Ends with the first backup that succeeds, or is rightly refused, after the clients have stopped.</summary>
    public async Task RunAsync()
    {
        for (var number = 1; ; number++)
        {
            await AfterAsync(LongestPause).ConfigureAwait(false);
            try
            {
                if (await TryAsync($"backup-{number}").ConfigureAwait(false) && !world.IsLoaded) return;
            }
            catch (SnapshotRefusedException) when (!world.IsLoaded && !world.Groups[0].Settings.IsCheckQuorumOn)
            {
                return;
            }
            catch (RaftGroupException e)
            {
                Obstacle = e.Message;
            }
        }
    }

    /// <summary>Waits for a random time.</summary>
    public Task AfterAsync(TimeSpan longest) => PauseAsync(_random.Between(TimeSpan.Zero, longest), CancellationToken.None);

    public void Schedule(TimeSpan delay, Action action) =>
        world.Loop.Schedule(delay, () => ProcessTasks.RunWithoutContext(action));

    private async Task<bool> TryAsync(string name)
    {
        BackedUpGroup[] groups = [.. world.Groups.Select(group => new BackedUpGroup(group, this))];
        var hold = new EffectsHold(groups, name, PauseAsync);
        await using (hold.ConfigureAwait(false))
        {
            var drainTime = _random.Between(TimeSpan.Zero, LongestDrain);
            if (!await hold.BeginAsync(drainTime, CancellationToken.None).ConfigureAwait(false)) return Failed(hold);
            OnHeld?.Invoke();
            var snapshots = await Task.WhenAll(groups.Select(group => group.TakeSnapshotAsync())).ConfigureAwait(false);
            if (!await hold.HasLastedAsync(CancellationToken.None).ConfigureAwait(false)) return Failed(hold);
            onBackup(snapshots);
            return true;
        }
    }

    private bool Failed(EffectsHold hold)
    {
        Obstacle = hold.Obstacle ?? "A leader has changed.";
        return false;
    }

    private async Task PauseAsync(TimeSpan time, CancellationToken stop)
    {
        for (var left = time; left > TimeSpan.Zero; left -= Slice)
        {
            var over = new TaskCompletionSource();
            Schedule(left < Slice ? left : Slice, over.SetResult);
            await over.Task.ConfigureAwait(false);
            stop.ThrowIfCancellationRequested();
        }
    }
}
