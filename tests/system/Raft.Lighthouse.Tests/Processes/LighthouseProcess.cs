namespace Raft.Lighthouse.Tests.Processes;

/// <summary>The real <c>raft-lighthouse</c> program in its own process.</summary>
internal sealed class LighthouseProcess(params (string Name, string Value)[] environment) : ChildProcess(
    [.. Interruptible.Launcher, "dotnet", Path.Combine(AppContext.BaseDirectory, "raft-lighthouse.dll")],
    environment.Select(variable => KeyValuePair.Create(variable.Name, variable.Value)));
