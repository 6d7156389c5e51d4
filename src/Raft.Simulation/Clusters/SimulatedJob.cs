using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Simulation.Clusters;

/// <summary>The job of one process, which runs while its node leads and takes some time to end.</summary>
internal sealed class SimulatedJob(SimulatedGroup group, Random random)
{
    /// <summary>Less than <c>raft.leader-work-timeout</c> on the fastest clock.</summary>
    private const int MaxCleanupMilliseconds = 1500;

    private IDisposable? _running;
    private Term _term;
    private Func<bool> _leads = () => false;
    private bool _isEnding;

    public LeaderJobs Jobs { get; } = new();

    public bool IsRunning => _running is not null;

    public void OnLeased(Term term, Func<bool> isValid)
    {
        if (IsRunning && term != _term) End();
        else (_term, _leads, _running) = (term, isValid, _running ?? Jobs.TryBegin(End));
    }

    public void EndWithoutLease()
    {
        if (!_leads()) End();
    }

    private void End()
    {
        if (_running is not { } running || _isEnding) return;
        _isEnding = true;
        group.Loop.Schedule(TimeSpan.FromMilliseconds(random.Next(MaxCleanupMilliseconds)), () =>
        {
            (_running, _isEnding) = (null, false);
            running.Dispose();
        });
    }
}
