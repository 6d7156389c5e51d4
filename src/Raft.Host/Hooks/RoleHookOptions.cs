using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Programs.Configuration;

namespace Raft.Host.Hooks;

/// <summary>The scripts to run when a node takes a role.</summary>
internal sealed record RoleHookOptions
{
    /// <summary>The variable that names the script for leaders.</summary>
    public const string OnLeaderVariable = "RAFT_ON_LEADER";

    /// <summary>The variable that names the script for followers.</summary>
    public const string OnFollowerVariable = "RAFT_ON_FOLLOWER";

    private const string TimeoutVariable = "RAFT_HOOK_TIMEOUT";
    private const UnixFileMode Executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromHours(1);

    /// <summary>The script to run when the node becomes leader; null for none.</summary>
    public string? OnLeader { get; init; }

    /// <summary>The script to run when the node becomes follower; null for none.</summary>
    public string? OnFollower { get; init; }

    /// <summary>The maximum duration of a run; null for the default.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Whether there is a script to run.</summary>
    public bool IsEmpty => OnLeader is null && OnFollower is null;

    /// <summary>Returns the maximum duration of a run. By default no script is killed while a transfer may wait for it.</summary>
    public TimeSpan TimeoutBeside(TimeSpan leaderWork) => Timeout ?? (leaderWork > DefaultTimeout ? leaderWork : DefaultTimeout);

    /// <summary>Returns the script for a role; null for none.</summary>
    public string? ScriptOf(RaftRole role) => role == RaftRole.Leader ? OnLeader : OnFollower;

    /// <exception cref="BadVariableException">A value is invalid. The message names the variable.</exception>
    public static RoleHookOptions Read(Variables variables)
    {
        var options = new RoleHookOptions
        {
            OnLeader = Script(variables, OnLeaderVariable),
            OnFollower = Script(variables, OnFollowerVariable),
        };
        return variables.Parse(TimeoutVariable, Duration) is { } timeout ? options with { Timeout = timeout } : options;
    }

    private static string? Script(Variables variables, string variable)
    {
        if (variables.Path(variable) is not { } named) return null;
        var path = Path.GetFullPath(named);
        if (!File.Exists(path))
            throw new BadVariableException($"{variable}: {path} is not a file. Name a script or a program, without arguments.");
        if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(path) & Executable) == 0)
            throw new BadVariableException($"{variable}: {path} is not executable. Run chmod +x {path}");
        Variables.RequireUtf8(path);
        return path;
    }

    private static TimeSpan? Duration(string text)
    {
        if (DurationText.ParseOrNull(text) is { } time && time > TimeSpan.Zero && time <= MaxTimeout) return time;
        throw new FormatException(DurationText.MissingUnit(text)
            ?? $"'{text}' is not a duration between 0 and one hour. Use a value such as 30s or 500ms.");
    }
}
