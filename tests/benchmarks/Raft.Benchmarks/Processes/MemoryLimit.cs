namespace Raft.Benchmarks.Processes;

/// <summary>
/// A control group that limits the memory of the processes in it, as a container does. Their cached files count too, so a state
/// beyond the limit is really read from the disk. It needs Linux and root.
/// </summary>
internal sealed class MemoryLimit : IDisposable
{
    private const string Root = "/sys/fs/cgroup";

    private readonly string _path;

    public MemoryLimit(int mebibytes)
    {
        var isFirstVersion = Directory.Exists($"{Root}/memory");
        _path = $"{Root}{(isFirstVersion ? "/memory" : "")}/raft-benchmark-{Guid.NewGuid():N}";
        Directory.CreateDirectory(_path);
        File.WriteAllText($"{_path}/{(isFirstVersion ? "memory.limit_in_bytes" : "memory.max")}", $"{(long)mebibytes << 20}");
    }

    /// <summary>What comes before a command line to run it in the group.</summary>
    public string[] Launcher => ["sh", "-c", $"echo $$ > {_path}/cgroup.procs && exec \"$@\"", "sh"];

    /// <summary>Moves a process and its children into the group. Memory that they have used so far does not count.</summary>
    public void Add(int process)
    {
        File.WriteAllText($"{_path}/cgroup.procs", $"{process}");
        foreach (var child in File.ReadAllText($"/proc/{process}/task/{process}/children").Split(' ').Where(id => id != ""))
        {
            try
            {
                File.WriteAllText($"{_path}/cgroup.procs", child);
            }
            catch (IOException)
            {
                // It has ended.
            }
        }
    }

    public void Dispose() => Directory.Delete(_path);
}
