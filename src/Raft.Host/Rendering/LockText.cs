using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;

namespace Raft.Host.Rendering;

/// <summary>Formats the output of the commands of leases, locks and elections.</summary>
internal static class LockText
{
    public static void Write(TextWriter output, LeasePageAnswer page) => Terminal.WriteTable(
        output,
        ["#ID", "#TTL", "#REMAINING", "#KEYS"],
        page.Leases.Select(lease => new TableRow(
            Tone.Plain, lease.Id, Time(lease.TtlMs), Time(lease.RemainingMs), lease.KeyCount)));

    public static void Write(TextWriter output, LeaseKeysAnswer page)
    {
        var lease = page.Lease;
        output.WriteLine(
            $"Lease {lease.Id} has {Time(lease.RemainingMs)} of {Time(lease.TtlMs)} left, and {KeyValueText.Keys(lease.KeyCount)}"
            + (page.Keys.Count == 0 ? "." : ":"));
        foreach (var key in page.Keys) output.WriteLine(Readable.Printable(key));
    }

    public static void Write(TextWriter output, LockPageAnswer page) => Terminal.WriteTable(
        output,
        ["NAME", "#WAITERS", "#FENCING TOKEN", "#LEASE", "VALUE"],
        page.Locks.Select(held => new TableRow(Tone.Plain, [held.Name, held.Waiters, .. Cells(held.Holder)])));

    public static void Write(TextWriter output, ContendersAnswer queue)
    {
        if (queue.Contenders.Count == 0) output.WriteLine(Holder(queue.Name, holder: null));
        else
            Terminal.WriteTable(
                output,
                ["STATE", "#FENCING TOKEN", "#LEASE", "VALUE"],
                queue.Contenders.Select((one, i) => new TableRow(
                    i == 0 ? Tone.Good : Tone.Plain, [i == 0 ? "holds" : "waits", .. Cells(one)])));
        if (queue.More) output.WriteLine("More wait behind these.");
    }

    /// <summary>Returns a line such as <c>report is held by web-1: fencing token 27, lease 26</c>.</summary>
    public static string Holder(string name, ContenderAnswer? holder) => Readable.Printable(holder is null
        ? $"{name} is free"
        : $"{name} is held{(holder.Value.Length == 0 ? "" : $" by {KeyValueText.Text(holder.Value)}")}: "
            + $"fencing token {holder.FencingToken}, lease {holder.Lease}");

    private static object[] Cells(ContenderAnswer one) => [one.FencingToken, one.Lease, KeyValueText.Text(one.Value)];

    private static string Time(long milliseconds) => Readable.Duration(TimeSpan.FromMilliseconds(milliseconds));
}
