namespace Raft.Releases.Surfaces;

/// <summary>A script for <c>RAFT_ON_LEADER</c> that notes the variables that it gets.</summary>
internal sealed class RoleHookProbe
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    public RoleHookProbe(string folder)
    {
        Script = Path.Combine(folder, "hook");
        File.WriteAllText(Script, "#!/bin/sh\nenv | cut -d= -f1 | grep ^RAFT_ >\"$0.part\" && mv \"$0.part\" \"$0.names\"\n");
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(Script, UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    public string Script { get; }

    /// <summary>Waits until the script has run.</summary>
    public async Task<IEnumerable<string>> ReadAsync()
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!File.Exists($"{Script}.names")) await Task.Delay(Interval, patience.Token);
        return (await File.ReadAllLinesAsync($"{Script}.names")).Select(name => $"a role hook gets {name}");
    }
}
