using System.CommandLine;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Operating;

/// <summary><c>raft recover --lost</c>: recovers the groups without a majority in a running service with placement.</summary>
internal sealed class OnlineRecovery
{
    /// <summary>The service gives up sooner if a group makes no progress.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    private readonly Option<bool> _yes;
    private readonly FloorOptions _floor;
    private readonly Option<Uri[]> _node = NodeOption.Once();
    private readonly Option<NodeId[]> _lost = NodeNamesOption.Create(
        "--lost",
        "The processes of a service with placement that are gone for good, such as n4,n5. Shows a plan, and recovers the groups "
        + "without a majority through --node, while the others serve.");

    /// <summary>Adds its options to the command, and refuses them together with those of a data folder.</summary>
    public OnlineRecovery(Command command, Option<bool> yes, FloorOptions floor)
    {
        (_yes, _floor) = (yes, floor);
        Option[] offline = [.. command.Options.Except([yes, floor.Index, floor.Term])];
        command.Add(_lost);
        command.Add(_node);
        command.Validators.Add(result =>
        {
            bool Has(Option option) => result.GetResult(option) is { Implicit: false };
            if (Has(_lost) && offline.FirstOrDefault(Has) is { } other) result.AddError($"Use either --lost or {other.Name}.");
            if (Has(_node) && !Has(_lost)) result.AddError("--node needs --lost, the processes that are gone for good.");
        });
    }

    public bool IsMeant(ParseResult parsed) => parsed.GetResult(_lost) is { Implicit: false };

    /// <exception cref="CommandFailedException">The service refused, the operator declined, or a group stays down.</exception>
    public async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        using var api = new NodeApi(parsed.GetRequiredValue(_node));
        var (call, lost) = (new ClientCall(parsed, api, IsJson: false), string.Join(',', parsed.GetRequiredValue(_lost)));
        var (path, query) = ($"{PlacementCommand.Path}/recovery", $"?lost={Uri.EscapeDataString(lost)}");
        var (plan, _) = await call.Api.GetAsync<RecoveryAnswer>(path + query, cancellationToken)
            .ConfigureAwait(false);
        PlacementText.WriteRecovery(call.Out, plan);
        if (plan.Groups.Count > 0)
        {
            if (!parsed.GetValue(_yes)) await Confirmation.RequireAsync(lost, call.Out, cancellationToken).ConfigureAwait(false);
            var (index, term) = _floor.Of(parsed);
            using var request =
                new HttpRequestMessage(HttpMethod.Post, $"{path}/{plan.Plan}{query}&indexFloor={index}&termFloor={term}");
            (await call.Api.SendAsync(request, cancellationToken, Timeout).ConfigureAwait(false)).Dispose();
            Terminal.WriteLine(call.Out, "The recovered groups serve, and get more replicas: see raft placement.", Tone.Good);
        }

        return plan.WithoutReplica.Count == 0 ? ExitCode.Done : throw new CommandFailedException(
            $"no replica is left of {string.Join(", ", plan.WithoutReplica)}. Start a lost process with its data, or restore a "
            + "backup (docs/operate/lost-majority.md).");
    }
}
