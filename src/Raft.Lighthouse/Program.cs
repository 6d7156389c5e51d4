using Raft.Lighthouse;
using Raft.Programs.Addresses;
using Raft.Programs.Configuration;
using Raft.Programs.Hosting;
using Raft.Programs.Logging;

const int Failed = 1;
const int BadUsage = 2;

MemoryEnd.Watch();
using var stop = new StopSignals();
try
{
    var options = SeedNodeOptions.Read(Environment.GetEnvironmentVariable);
    if (options.Remote.Choice is { } choice) ProgramLog.Print(choice);
    await RestartLoop.RunAsync(
        former =>
        {
            var node = SeedNode.Start(options, former);
            ProgramLog.Print($"The lighthouse of {options.Cluster} listens on {options.Remote.Advertised}");
            return Task.FromResult<IRunningSystem>(node);
        },
        stop.Token);
    return 0;
}
catch (StartupException e)
{
    await Console.Error.WriteLineAsync($"raft-lighthouse: {e.Message}");
    return e is BadVariableException or AddressException ? BadUsage : Failed;
}
catch (Exception e)
{
    await Console.Error.WriteLineAsync($"raft-lighthouse: {UnexpectedFailure.Describe(e)}");
    return Failed;
}
finally
{
    ProgramLog.Close();
}
