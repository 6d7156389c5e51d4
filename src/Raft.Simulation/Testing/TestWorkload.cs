using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Runtime;
using Raft.Simulation.Clusters;
using Raft.Simulation.Handlers;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Testing;

/// <summary>The actors of a test. Its handlers may fail, and its effects reach the program's receivers.</summary>
/// <param name="program">The actors.</param>
/// <param name="failures">Gets the exceptions of the handlers.</param>
internal sealed class TestWorkload(ActorProgram program, List<Exception> failures) : ActorWorkload(program)
{
    private readonly int _maxActive = program.Catalogs.Options.MaxActiveActors;

    public override NamedActors ActorsOf(HostProcess process) => base.ActorsOf(process) with { MaxActiveActors = _maxActive };

    /// <summary>The test makes the calls. The end of a run needs requests too, and this one changes nothing.</summary>
    public override Request NextRequest(int client, Random random) =>
        new(RequestType.Query, new ActorQuery { Overview = new Empty() }.ToByteArray(), "overview");

    protected override bool IsExplained(Exception failure)
    {
        if (!base.IsExplained(failure) || failure is TimeoutException) failures.Add(failure);
        return true;
    }

    protected override async Task DeliverOutsideAsync(Func<Task> deliver)
    {
        try
        {
            await deliver().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            failures.Add(e);
            throw;
        }
    }
}
