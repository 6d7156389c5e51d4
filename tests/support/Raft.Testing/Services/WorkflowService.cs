using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Workflows;

namespace Raft.Testing.Services;

/// <summary>A service with workflows, which pause until their printers are refilled. <c>/ops</c> allows changes.</summary>
public sealed class WorkflowService : ActorService
{
    public WorkflowInspector Workflows => Services.GetRequiredService<ActorInspector>().Workflows;

    /// <summary>Starts a purchase, and waits until its second step has failed with an error that quotes the text.</summary>
    public async Task PauseAsync(string id, string text = "one")
    {
        await Actors.GetWorkflow<Purchase>(id).StartAsync(text);
        await BecomesAsync(id, WorkflowStatus.Paused);
    }

    public Task MendAsync(string id) => Actors.Get<Printer>(id).TellAsync(new Refill());

    public Task BecomesAsync(string id, WorkflowStatus status) =>
        Eventually.GetAsync(() => Actors.GetWorkflow<Purchase>(id).GetStatusAsync(), info => info?.Status == status);

    /// <summary>Waits until a purchase waits for its signature.</summary>
    public Task WaitsAsync(string id) =>
        Eventually.GetAsync(() => Workflows.FindAsync("Checkout", id), found => found!.Steps.Count == 3);

    protected override void Add(ReplicatedActorsOptions actors) =>
        actors.AddWorkflow<Purchase>().Add<Printer>().Retry<Printer>(new RetryPolicy { MaxAttempts = 1 });

    protected override void Map(WebApplication app) =>
        app.MapOpenRaft(
            "/ops", ops => (ops.AllGroups, ops.Actors, ops.AllowChanges, ops.Diagnostics) = (true, "bank", true, true));
}

public sealed record Signature(string By);

[StoredName("Checkout")]
public sealed class Purchase : Workflow<string, string>
{
    protected override async Task<string> Run(string input)
    {
        var charge = await Step("charge", (_, _) => Task.FromResult("c-1"));
        Undo(() => Step("refund", (_, _) => Task.CompletedTask));
        await Actors.Get<Printer>(Id).TellAsync(new Print(input));
        return $"{charge} {(await Receive<Signature>(TimeSpan.FromDays(3)))?.By}";
    }
}
