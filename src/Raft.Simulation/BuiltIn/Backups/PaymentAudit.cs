using System.Buffers;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Raft.Simulation.Clusters;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Backups;

/// <summary>Checks what handlers that await have left of their payments, at the end of a run and after each restore.</summary>
/// <param name="group">The group that reports violations.</param>
internal sealed class PaymentAudit(SimulatedGroup group)
{
    public const string Whole = "payments are whole or parked";

    private readonly WorkloadRule _whole = new(Whole, group);
    private readonly WorkloadRule _reruns = new("second runs get the first answers", group);
    private readonly HashSet<int> _told = [];

    public IEnumerable<WorkloadRule> Rules => [_whole, _reruns];

    /// <summary>Notes the payments that are parked until their callers confirm the failure.</summary>
    public void OnCommitted(ActorCatalog catalog, ActorStateMachine machine) =>
        _told.UnionWith(Parked(catalog, machine.Inboxes).Where(one => one.Message.IsUntold).Select(one => one.Number));

    /// <param name="catalog">The actors.</param>
    /// <param name="groups">All groups, at rest.</param>
    /// <param name="when">Names the moment.</param>
    /// <param name="isChecked">Chooses the payments.</param>
    public void Check(ActorCatalog catalog, ActorStateMachine[] groups, string when, Func<int, bool> isChecked)
    {
        var states = new ActorStates(catalog, groups);
        var (payers, payees) = (states.Of<Payer, Ledger>().Values, states.Of<Payee, Ledger>().Values);
        var (paid, taken) = (Counts(payers), Counts(payees));
        (int Number, InboxMessage Message)[] parked = [.. groups.SelectMany(one => Parked(catalog, one.Inboxes))];
        if (groups.SelectMany(one => one.Store.Records.Open).FirstOrDefault().Actor is { } open)
            _whole.Violated($"all is quiet {when}", $"a handler of {open} is open");
        foreach (var number in paid.Keys.Union(taken.Keys).Where(isChecked).Order())
        {
            var (payments, takes) = (paid.GetValueOrDefault(number), taken.GetValueOrDefault(number));
            var isListed = _told.Contains(number) || parked.Any(one => one.Number == number);
            if (_whole.Holds(takes == 1 && (payments > 0 || isListed))) continue;
            _whole.Violated(
                $"payment {number} takes effect once, and is whole or parked",
                $"{when}, its payee has it {takes} times, {payments} payers have it, and it is {(isListed ? "" : "not ")}parked");
        }

        var other = payers.SelectMany(payer => payer.Takes).Except(payees.SelectMany(payee => payee.Takes)).FirstOrDefault();
        var misled = payers.Select(payer => payer.Misled)
            .Concat(parked.Where(one => one.Message.Error.Contains("differs", StringComparison.Ordinal))
                .Select(one => one.Number).Where(number => !Payer.IsCareless(number)))
            .Append(other?.Number ?? 0).Max();
        if (!_reruns.Holds(misled == 0))
            _reruns.Violated($"each run of payment {misled} gets the same state, values and answers", $"{when}, one has not");
    }

    private static Dictionary<int, int> Counts(IEnumerable<Ledger> ledgers) =>
        ledgers.SelectMany(ledger => ledger.Payments).CountBy(number => number).ToDictionary();

    private static IEnumerable<(int Number, InboxMessage Message)> Parked(ActorCatalog catalog, Inboxes inboxes) =>
        from key in inboxes.KeysFrom("")
        from message in inboxes.Of(key).All
        where message.Status == InboxStatus.Parked
        select (catalog.Codec.Read<Pay>(new ReadOnlySequence<byte>(Inbox.CallOf(message).Message.Memory)).Number, message);
}
