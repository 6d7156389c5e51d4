namespace Raft.Faults.Faults;

/// <summary>The power of all nodes fails at the same moment, under load.</summary>
internal static class PowerFaults
{
    private const double UnsyncedSeconds = 1;

    /// <summary>
    /// All nodes lose their power, and start again with what was on the disk. They are stopped first: a sync that is in progress
    /// when ext4 is shut down may succeed without being on the disk, and after a real power failure no sync returns.
    /// </summary>
    public static async Task CutAsync(Scene scene)
    {
        var disk = scene.Cluster.Disk!;
        await Task.WhenAll(scene.Nodes.Select(node => FreezeAsync(scene.Cluster.ProcessOf(node))));
        disk.CutPower();
        await Task.WhenAll(scene.Nodes.Select(scene.Cluster.KillAsync));
        await disk.RestoreAsync();
        await Task.WhenAll(scene.Nodes.Select(scene.Cluster.StartAsync));
    }

    /// <summary>
    /// The same after a second in which the nodes' commits were not synced, as with <c>synchronous = NORMAL</c>. Acknowledged
    /// writes must be lost; otherwise the fault above proves nothing.
    /// </summary>
    public static async Task CutUnsyncedAsync(Scene scene)
    {
        var troubles = await Task.WhenAll(scene.Nodes.Select(node => DiskTrouble.IgnoredSyncsAsync(
            scene.Cluster.ProcessOf(node), Path.Combine(scene.Cluster.DataOf(node), "journal.db-wal"))));
        await scene.HoldAsync(UnsyncedSeconds);
        await CutAsync(scene);
        foreach (var trouble in troubles) await trouble.DisposeAsync();
    }

    /// <summary>Stops a process, and waits until each of its threads has left the kernel.</summary>
    private static async Task FreezeAsync(int process)
    {
        await ChildProcess.SendAsync(process, "STOP");
        while (Directory.GetDirectories($"/proc/{process}/task").Any(thread => !IsStopped(thread))) await Task.Yield();
    }

    /// <summary>The state follows the name of the thread, which is in parentheses; a thread under strace has a small t.</summary>
    private static bool IsStopped(string thread)
    {
        var stat = File.ReadAllText(Path.Combine(thread, "stat"));
        return stat[stat.LastIndexOf(')') + 2] is 'T' or 't';
    }
}
