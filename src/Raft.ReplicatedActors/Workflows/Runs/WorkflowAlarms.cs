using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>Sets the reminders by which a leader finds a workflow. One that only waits for a signal has none.</summary>
/// <param name="job">The workflow's command.</param>
internal readonly struct WorkflowAlarms(ActorJob job)
{
    private const string OfDate = "date";
    private const string OfLeader = "leader";

    /// <param name="state">The workflow.</param>
    /// <param name="history">Its history; it may be null once the workflow has ended.</param>
    /// <param name="date">When it goes on, as Unix time in milliseconds; null if it waits for no date.</param>
    public void Set(WorkflowState state, History? history, long? date)
    {
        if (state.EndedAt is { } ended)
        {
            job.Context.RemindAt(OfDate, ended + job.Host.Workflows.KeepFor, new ExpireWorkflow());
            Set(OfLeader, due: null);
            return;
        }

        Set(OfDate, date);
        Set(
            OfLeader,
            state.Status == WorkflowStatus.Paused && history!.Open.Any(step => step.IsRunning) ? Undated.ForNextLeaderOfPaused
            : history!.Open.Any(step => step.IsRunning) ? Undated.ForNextLeader
            : state.Status == WorkflowStatus.Paused ? Undated.ForOtherBuild((uint)state.PausedBy)
            : null);
    }

    private void Set(string name, long? due)
    {
        var stored = name == job.Call.Reminder ? null : job.Before?.Reminders?.FirstOrDefault(one => one.Name == name).Dated?.Due;
        if (due == stored) return;
        if (due is not { } next) job.Context.CancelReminder(name);
        else if (Undated.Is(next)) job.Context.Add(new SetReminderAt(name, default, new WakeWorkflow()) { Undated = next });
        else job.Context.RemindAt(name, DateTimeOffset.FromUnixTimeMilliseconds(next), new WakeWorkflow());
    }
}
