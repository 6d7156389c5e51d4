using Raft.Actors.Clients;
using Raft.ReplicatedActors.Inspection;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;
using Raft.Simulation.Handlers;

namespace Raft.Simulation.Banking;

/// <summary>
/// The operator who lists failed messages, from any process, and resends or discards the parked and refused ones. During the
/// faults an order may also hit a message that is being retried. Afterwards those must end by themselves, unless a clock has
/// jumped.
/// </summary>
internal sealed class Postmaster
{
    private const double Impatient = 0.15;
    private const double Discarding = 0.25;
    private const int PageSize = 2;
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1.5);

    private readonly SimulatedWorld _world;
    private readonly MailAudit _audit;
    private readonly Func<HostProcess, ActorProcess> _processOf;
    private readonly SeededRandom _random;
    private readonly List<Task> _rounds = [];
    private readonly HashSet<Guid> _resent = [];

    public Postmaster(SimulatedWorld world, MailAudit audit, Func<HostProcess, ActorProcess> processOf)
    {
        (_world, _audit, _processOf, _random) = (world, audit, processOf, world.Random("postmaster"));
        Continue();
    }

    public bool HaveFaultsEnded { get; set; }

    /// <summary>The first exception that has ended a round; null if none has.</summary>
    public Exception? Failure => _rounds.Find(round => round.IsFaulted)?.Exception?.InnerException;

    /// <summary>Nobody asks while all inboxes are empty, so that groups can hibernate.</summary>
    private void Continue() => _world.Loop.Schedule(_random.Between(TimeSpan.Zero, LongestPause), () =>
    {
        if (_audit.HasKeptMessages && _world.Hosts[_random.Next(_world.Hosts.Count)].Process is { } process)
            process.Tasks.Post(() => _rounds.Add(LookAsync(_processOf(process).Runtime.Inspector.Messages)));
        Continue();
    });

    private async Task LookAsync(FailedMessages messages)
    {
        try
        {
            for (var after = ""; after is not null;)
            {
                var page = await messages.ListAsync(filter: null, after, PageSize).ConfigureAwait(false);
                foreach (var failed in page.Messages.Where(NeedsOrder)) await OrderAsync(messages, failed).ConfigureAwait(false);
                after = page.Next;
            }
        }
        catch (RaftClientException)
        {
            // A fault was in the way.
        }
    }

    private bool NeedsOrder(FailedMessage failed) => failed.Status is FailedMessageStatus.Parked or FailedMessageStatus.Refused
        || (HaveFaultsEnded ? _audit.HasClockJumped : _random.Chance(Impatient));

    private Task<bool> OrderAsync(FailedMessages messages, FailedMessage failed)
    {
        var discards = failed.Status == FailedMessageStatus.Refused;
        if (failed.Kind == nameof(Clerk))
        {
            var mail = _audit.MailIn(failed.Content);
            discards = _random.Chance(Discarding) || (HaveFaultsEnded && (discards || mail.Failures == Mail.Always));
            _audit.OnOrder(mail, discards);
        }
        else if (failed.Error.Contains("differs", StringComparison.Ordinal))
        {
            // Other commands change the state while one is parked. One that differs for another reason stays, and fails the run.
            if (!_resent.Contains(failed.Id)) return Task.FromResult(false);
            discards = true;
        }

        if (!discards) _resent.Add(failed.Id);
        return discards
            ? messages.DiscardAsync(failed.Kind, failed.Name, failed.Id)
            : messages.ResendAsync(failed.Kind, failed.Name, failed.Id);
    }
}
