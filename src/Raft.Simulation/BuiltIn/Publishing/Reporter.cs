using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Topics;
using Raft.ReplicatedActors.Typed;

namespace Raft.Simulation.Publishing;

/// <summary>Publishes some events, and perhaps refuses afterwards.</summary>
internal sealed record Report(string Channel, IReadOnlyList<string> Texts, bool Refuses) : ICommand;

/// <summary>Keeps the commands that it has committed.</summary>
internal sealed class Reporter : ReplicatedActor<List<Report>>
{
    public static IReadOnlyList<string> Names { get; } = ["ann", "bob"];

    public async Task Handle(Report report)
    {
        var channel = Context.Get<ITopic<Bulletin>>(report.Channel);
        foreach (var text in report.Texts) await channel.PublishAsync(Bulletin.Of(text)).ConfigureAwait(true);
        State.Add(report);
        if (report.Refuses) throw new ActorRefusedException("The report is withdrawn.");
    }
}
