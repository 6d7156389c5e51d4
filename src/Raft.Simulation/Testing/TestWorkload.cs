using Google.Protobuf;
using Raft.Actors.Effects;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Protocol;
using Raft.Simulation.Clusters;
using Raft.Simulation.Handlers;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Testing;

/// <summary>The actors of a test. Its handlers may fail, and its effects reach the program's receivers.</summary>
/// <param name="program">The actors.</param>
/// <param name="failures">Gets the exceptions of the handlers.</param>
internal sealed class TestWorkload(ActorProgram program, List<Exception> failures) : ActorWorkload(program)
{
    private readonly ReplicatedActorsOptions _options = program.Catalogs.Options;

    protected override int MaxActiveActors => _options.MaxActiveActors;

    /// <summary>The test makes the calls. The end of a run needs requests too, and this one changes nothing.</summary>
    public override Request NextRequest(int client, Random random) =>
        new(RequestType.Query, new ActorQuery { Overview = new Empty() }.ToByteArray(), "overview");

    public override Task? DeliverAsync(NodeMachine node, Effect effect)
    {
        if (ActorEffect.Parser.ParseFrom(effect.Payload.Span).Call is not null) return null;
        var process = ProcessOf(node.Host.Process!);
        var effects =
            new ActorEffects(Catalog, process.Client, _options.Receivers, process.Services, shares: null!, (_, _) => { });
        return NoteFailureAsync(effects.DeliverAsync(Group.Number, effect, CancellationToken.None));
    }

    protected override bool IsExplained(Exception failure)
    {
        if (!base.IsExplained(failure) || failure is TimeoutException) failures.Add(failure);
        return true;
    }

    private async Task NoteFailureAsync(Task delivered)
    {
        try
        {
            await delivered.ConfigureAwait(false);
        }
        catch (Exception e)
        {
            failures.Add(e);
            throw;
        }
    }
}
