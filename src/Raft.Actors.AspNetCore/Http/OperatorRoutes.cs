using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Doctor;
using Raft.Actors.Groups;
using Raft.Actors.Inspection;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Serves <c>/api/actors</c> and <c>/api/doctor</c>. They show whole processes.</summary>
/// <param name="group">Chooses the group.</param>
/// <param name="inspector">Returns the inspector of the service's replicated actors; null to leave them out.</param>
internal sealed class OperatorRoutes(GroupChoice group, Func<ActorInspector>? inspector = null)
{
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/actors", ActorsAsync).Produces<ActorsAnswer>().Documented(OperatorDocument.Actors);
        routes.MapGet("/doctor", DoctorAsync).Produces<DoctorAnswer>().Documented(OperatorDocument.Doctor);
    }

    /// <summary>Finds the actor that a query names.</summary>
    /// <exception cref="RequestProblemException">There is no such actor.</exception>
    internal static ActorTree Found(ActorTree tree, string under) => tree.Actors.Count > 0
        ? tree
        : throw RequestProblemException.NotFound(
            "No such actor",
            $"There is no actor at {under} in {tree.System}. Request / with a small depth to see the existing actors.");

    private async Task<IResult> ActorsAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var under = QueryParameters.Text(request, "under") is { Length: > 0 } path ? path : "/";
        var query = new GetActors(
            under,
            (int)QueryParameters.Number(request, "depth", ActorTreeReader.MaxDepth, min: 0, ActorTreeReader.MaxDepth),
            (int)QueryParameters.Number(request, "limit", ApiLimits.DefaultActors, min: 1, ActorTreeReader.MaxActors));
        var meant = group.Of(request);
        var node = QueryParameters.Node(request) ?? meant.Self;
        var tree = await meant.Inspection.GetActorsAsync(query, ApiLimits.NodeTimeout, node, cancellationToken)
            .ConfigureAwait(false);
        return RaftJson.Answer(ActorsAnswer.Of(Found(tree, under)));
    }

    private async Task<IResult> DoctorAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var ofGroups = group.AllOf(request) is { } groups
            ? ServiceDiagnosis.RunAsync(groups.All, groups.LeftOut, cancellationToken)
            : DiagnoseAsync(group.Of(request), cancellationToken);
        var ofRunning = inspector is null
            ? Task.FromResult<Finding[]>([])
            : RunningFindings.GatherAsync(inspector(), cancellationToken);
        var ofActors = inspector is null
            ? []
            : await ActorFindings
                .GatherAsync(inspector().GetOverviewAsync, new(inspector().States.CheckIndexesAsync), cancellationToken)
                .ConfigureAwait(false);
        var (facts, findings) = await ofGroups.ConfigureAwait(false);
        Finding[] all = [.. findings, .. ofActors, .. await ofRunning.ConfigureAwait(false)];
        return RaftJson.Answer(DoctorAnswer.Of(facts, [.. all.OrderByDescending(one => one.Severity)]));
    }

    private static async Task<(ClusterFacts, IReadOnlyList<Finding>)> DiagnoseAsync(
        IRaftGroup one, CancellationToken cancellationToken)
    {
        var facts = await Diagnosis.GatherAsync(one, cancellationToken).ConfigureAwait(false);
        return (facts, Diagnosis.Of(facts));
    }
}
