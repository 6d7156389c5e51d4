using System.Buffers;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Raft.Simulation.Clusters;
using Raft.Simulation.Faults;

namespace Raft.Simulation.Banking;

/// <summary>
/// Follows each piece of mail from the committed step that sends it to the one that ends it. That no step comes twice, also
/// those of awaited calls, is a rule of the <see cref="Audit"/>.
/// </summary>
internal sealed class MailAudit(SimulatedGroup group, IRaftCodec codec)
{
    private readonly WorkloadRule _ends = new("no message is lost", group);
    private readonly WorkloadRule _order = new("messages keep their order", group);
    private readonly WorkloadRule _policy = new("retries follow the policy", group);
    private readonly WorkloadRule _parking = new("parked messages stay", group);
    private readonly WorkloadRule _copies = new("messages arrive as they were sent", group);
    private readonly WorkloadRule _states = new("no state is misread", group);

    /// <summary>All mail that was sent, in that order.</summary>
    private readonly OrderedDictionary<Mail, Fate> _sent = [];
    private readonly Dictionary<string, Fate> _chores = [];

    /// <summary>For each group, whether it has messages in inboxes, and whether it has actors but can't keep any yet.</summary>
    private readonly Dictionary<int, (bool HasKept, bool IsOld)> _groups = [];
    private string _lastKept = "";
    private bool _hadUnshaped;

    public IEnumerable<WorkloadRule> Rules => [_ends, _order, _policy, _parking, _copies, _states];

    /// <summary>Learns that a step which sends a parcel is committed.</summary>
    public required Action OnParcelSent { get; init; }

    public bool HasKeptMessages => _groups.Values.Any(group => group.HasKept);

    /// <summary>Whether all groups record shapes, and every clerk has had one from its start.</summary>
    public bool HasShapes => !_hadUnshaped && _groups.Count > 0 && !_groups.Values.Any(group => group.IsOld);

    public bool HasClockJumped => group.Observer.Faults.ContainsKey(FaultKind.ClockJump);

    /// <summary>What is still to happen, as a clause; null if nothing is.</summary>
    public string? Unfinished => _sent.Values.FirstOrDefault(IsOpen) is { } open
        ? $"{open.Mail} is not handled, refused or discarded ({open.Kept?.Status.ToString() ?? "never in an inbox"})"
        : HasKeptMessages ? $"an inbox is not empty ({_lastKept})" : null;

    /// <summary>Returns the mail in any message for a clerk.</summary>
    public Mail MailIn(ReadOnlyMemory<byte> message) => codec.Read<Parcel>(new ReadOnlySequence<byte>(message)).Mail;

    /// <summary>A handler of the mail begins, on a leader that may have been deposed.</summary>
    public void OnRun(Mail mail) => _sent[mail].Runs++;

    public void OnRead(Letter letter)
    {
        if (!_copies.Holds(letter.Pages.SequenceEqual([letter.Mail.Number])))
            _copies.Violated($"the letter with {letter.Mail} had one page at the call", $"it arrives with {letter.Pages.Count}");
    }

    /// <summary>A handler has got a state, after the migration that it needed.</summary>
    public void OnLoaded(string clerk, Ledger state)
    {
        if (!_states.Holds(state.Tallied() == state.Count))
            _states.Violated($"{clerk} has counted {state.Count} steps", $"a handler reads them as {state}");
    }

    public bool Fails(Mail mail) => _sent[mail].Runs <= mail.Failures;

    /// <exception cref="PlannedFailureException">It is the first time for mail that is meant to fail.</exception>
    public void OnCountersigning(Mail mail)
    {
        if (++_sent[mail].Signings == 1 && mail.Failures > 0) throw new PlannedFailureException();
    }

    /// <summary>The operator sends an order, which may take effect at any later time.</summary>
    public void OnOrder(Mail mail, bool discards)
    {
        if (discards) _sent[mail].MayBeDiscarded = true;
        else _sent[mail].Resends++;
    }

    /// <summary>An entry is applied for the first time.</summary>
    /// <param name="group">The number of its group.</param>
    /// <param name="isFirstGroup">Whether the group has had slots from the start.</param>
    /// <param name="machine">The state afterwards.</param>
    public void OnCommitted(int group, bool isFirstGroup, ActorStateMachine machine)
    {
        var inboxes = machine.Inboxes;
        _groups[group] = (inboxes.Counts.Any(), machine.Format < Formats.Inboxes && (isFirstGroup || machine.Actors.Any()));
        _hadUnshaped |= machine.Actors.Any(actor => actor.Record.Shape == 0 && ActorKey.Parse(actor.Key).Kind == nameof(Clerk));
        if (inboxes.KeysFrom("").FirstOrDefault() is { } kept) _lastKept = $"{kept}: {inboxes.Of(kept).Firsts.First().Error}";
        foreach (var key in inboxes.KeysFrom("").Where(key => ActorKey.Parse(key).Kind == nameof(Clerk)))
        {
            foreach (var first in inboxes.Of(key).Firsts) OnKept(_sent[MailIn(Inbox.CallOf(first).Message.Memory)], first);
        }
    }

    /// <summary>
    /// Nobody hears of a discarded reminder, and one with a date may never come after a clock has jumped. Before all members have
    /// inboxes, a refused message may be dropped.
    /// </summary>
    private bool IsOpen(Fate fate) => !fate.HasEnded && fate.Mail.Kind switch
    {
        MailKind.Delayed => !fate.MayBeDiscarded,
        MailKind.Dated => !fate.MayBeDiscarded && !HasClockJumped,
        MailKind.Periodic => !HasClockJumped,
        MailKind.Junk when fate.Mail.StaysIfRefused() => !fate.MayBeDiscarded && fate.IsOrdered,
        _ => true,
    };

    public void OnStep(string key, Step step, INumbered command)
    {
        if (command is SetChore chore) OnStep(key, step, chore);
        if (command is not Post post) return;
        foreach (var (batch, mail) in post.Batches().Index().SelectMany(one => one.Item, (one, mail) => (one.Index, mail)))
        {
            if (step.Part == Post.PartOf(batch)) OnSent(new Fate(mail) { Lane = (key, post.To) });
            else if (step.Part != mail.Part()) continue;
            else if (key == _sent[mail].Lane.Sender) OnReturned(_sent[mail]);
            else OnHandled(_sent[mail]);
        }
    }

    private void OnStep(string key, Step step, SetChore chore)
    {
        if (step.Part == Parts.Own)
        {
            _chores.GetValueOrDefault(key)?.HasEnded = true;
            _chores[key] = _sent[chore.Mail] = new Fate(chore.Mail);
            return;
        }

        if (!_ends.Holds(_chores[key].Mail == chore.Mail))
            _ends.Violated($"the reminder of {key} with {chore.Mail} was replaced", "it is handled afterwards");
        End(_sent[chore.Mail]);
    }

    /// <summary>Order is promised once all members have this release.</summary>
    private void OnSent(Fate fate)
    {
        fate.IsOrdered = !_groups.Values.Any(group => group.IsOld);
        _sent[fate.Mail] = fate;
        if (fate.Mail.Kind == MailKind.Parcel) OnParcelSent();
    }

    private void OnReturned(Fate fate)
    {
        if (!_ends.Holds(fate.MayBeDiscarded || (fate.Mail.Kind == MailKind.Junk && fate.Runs > fate.Mail.Failures)))
            _ends.Violated($"no handler has refused {fate.Mail}, and no operator has discarded it", "its sender gets it back");
        End(fate);
    }

    private void OnRefused(Fate fate)
    {
        if (!_ends.Holds(fate.Mail.StaysIfRefused() && fate.Runs > fate.Mail.Failures))
            _ends.Violated($"no handler has refused {fate.Mail}, or its sender wants it back", "it is kept as refused");
        fate.HasEnded = true;
    }

    /// <summary>Earlier mail that is refused or discarded may still be on its way back to its sender.</summary>
    private void OnHandled(Fate fate)
    {
        var lane = _sent.Values.Where(other => other.Lane == fate.Lane).ToList();
        var place = lane.IndexOf(fate);
        var passed = lane.Take(place).FirstOrDefault(earlier =>
            earlier is { IsOrdered: true, HasEnded: false, MayBeDiscarded: false, Mail.Kind: not MailKind.Junk });
        var later = fate.IsOrdered ? lane.Skip(place).FirstOrDefault(other => other.IsHandled) : null;
        if (!_order.Holds(passed is null && later is null))
            _order.Violated(
                $"{fate.Lane.Sender} has sent {(passed ?? fate).Mail} before {(passed is null ? later! : fate).Mail}",
                $"{fate.Lane.Clerk} has handled the second one first");
        fate.IsHandled = true;
        End(fate);
    }

    private void End(Fate fate)
    {
        if (fate.Kept is { Status: InboxStatus.Parked } && !fate.MayBeDiscarded) LeaveParking(fate);
        fate.HasEnded = true;
    }

    /// <summary>The next firing of a periodic reminder takes the place of one that has failed.</summary>
    private void LeaveParking(Fate fate)
    {
        if (fate.Mail.Kind != MailKind.Periodic && !_parking.Holds(fate.Resends-- > 0))
            _parking.Violated($"{fate.Mail} is parked, and no operator has resent it", "it is tried again");
    }

    private void OnKept(Fate fate, InboxMessage kept)
    {
        var (former, policy) = (fate.Kept, ClerkBuild.Policy);
        if (kept.Equals(former)) return;
        fate.Kept = kept;
        if (former is { Status: InboxStatus.Parked or InboxStatus.Refused }) LeaveParking(fate);
        if (kept.Status == InboxStatus.Refused) OnRefused(fate);
        var waitsInstead = fate.Mail.Kind == MailKind.Periodic && kept.Status == InboxStatus.Waiting;
        var mustBeParked = kept.Failures >= policy.MaxAttempts && !waitsInstead;
        if (!_policy.Holds(kept.Failures <= fate.Runs && mustBeParked == (kept.Status == InboxStatus.Parked)))
            _policy.Violated(
                $"the handler of {fate.Mail} has run {fate.Runs} times, and may fail {policy.MaxAttempts} times",
                $"it is {kept.Status} after {kept.Failures} failures");
        if (former is not { Status: InboxStatus.Retrying, Due: > 0 } || kept is not { Status: InboxStatus.Retrying, Due: > 0 }
            || fate.Mail.Kind == MailKind.Periodic || HasClockJumped)
            return;
        var pause = policy.FirstDelay * (1 << former.Failures);
        if (!_policy.Holds(kept.Failures == former.Failures + 1 && kept.Due - former.Due >= pause.TotalMilliseconds))
            _policy.Violated(
                $"the attempt of {fate.Mail} after {former.Failures} failures has failed, and a pause of {pause} follows",
                $"it has {kept.Failures} failures, and the next attempt is due {kept.Due - former.Due} ms after that one");
    }

    /// <summary>What has become of one piece of mail.</summary>
    private sealed class Fate(Mail mail)
    {
        public Mail Mail => mail;

        /// <summary>The key of the account and the name of the clerk; empty for a reminder.</summary>
        public (string Sender, string Clerk) Lane { get; init; }

        public bool IsOrdered { get; set; }

        public int Runs { get; set; }

        public int Signings { get; set; }

        /// <summary>The orders to resend it that have not taken it out of the parking yet.</summary>
        public int Resends { get; set; }

        public bool MayBeDiscarded { get; set; }

        public bool IsHandled { get; set; }

        public bool HasEnded { get; set; }

        /// <summary>How an inbox last had it as the first of its lane; null if none has.</summary>
        public InboxMessage? Kept { get; set; }
    }
}
