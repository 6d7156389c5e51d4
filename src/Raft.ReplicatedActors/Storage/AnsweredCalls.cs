using System.Globalization;
using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>
/// The answers to the commands that handlers have awaited, until their callers have stored them and release them. That also shuts
/// out the earlier leaders of the caller's group, whose calls may still be on their way and would look new. What nobody will
/// release expires: the refusal of a late copy, and the answer to a caller of release 0.5.
/// </summary>
internal sealed class AnsweredCalls
{
    /// <summary>At this number of answers, or at <see cref="MaxBytes"/>, the leader accepts no new calls of handlers.</summary>
    public const int MaxCalls = 100_000;
    public const int MaxBytes = 64 << 20;

    /// <summary>After how much log time such an answer expires.</summary>
    public static readonly TimeSpan Retention = TimeSpan.FromHours(1);

    private readonly Dictionary<ByteString, LinkedListNode<AnsweredCall>> _byId = [];
    private readonly LinkedList<AnsweredCall> _byAge = new();
    private readonly LinkedList<AnsweredCall> _kept = new();
    private readonly SortedDictionary<string, long> _terms = new(StringComparer.Ordinal);

    /// <summary>For the slots of callers, the newest added group that has released calls.</summary>
    private SlotMap _groups = new();

    private long _bytes;

    public int Count => _byId.Count;

    /// <summary>The number of answers that stay until they are released.</summary>
    public int KeptCount => _kept.Count;

    public bool HasExpiring => _byAge.Count > 0;

    /// <summary>The keys of the actors that have answered.</summary>
    public IEnumerable<string> Actors => All.Select(call => call.Actor).Where(actor => actor.Length > 0);

    public OpenCommands Open { get; } = new();

    public long OutcomeBytes => _bytes;

    /// <summary>Only replicas of release 0.5 act on it, but all replicas must have the same state.</summary>
    public long Cutoff { get; private set; }

    private IEnumerable<AnsweredCall> All => _byAge.Concat(_kept);

    public void OnCutoff(long time) => Cutoff = Math.Max(Cutoff, time);

    public Outcome? Find(ByteString id) =>
        _byId.TryGetValue(id, out var call) ? Outcome.Parser.ParseFrom(call.Value.Outcome) : null;

    /// <summary>Returns the answer to a call whose handler must not run; null for a new call.</summary>
    public Outcome? AnswerTo(Call call) =>
        call.Caller is not { } caller ? null
        : Find(call.CallId) is { } first ? first
        : caller.Term < _terms.GetValueOrDefault(caller.Source) ? Outcomes.Failed("The caller's group has a newer leader.")
        : null;

    /// <summary>Whether a call must wait until answers are released or expire.</summary>
    public bool IsFullFor(Call call, TimeSpan now) =>
        (Count >= MaxCalls || _bytes >= MaxBytes) && !_byId.ContainsKey(call.CallId)
        && !(_byAge.First?.Value is { } oldest && HasExpired(oldest, now));

    /// <summary>Whether a call comes from a group that its actor has left, and where its handler may have ended since.</summary>
    public bool IsOfFormerOwner(Call call) =>
        call is { Caller: { } caller, HasCallerSlot: true } && _groups[call.CallerSlot] is > 0 and var owner
        && GroupOf(caller) < owner;

    /// <param name="id">The call.</param>
    /// <param name="outcome">Its answer.</param>
    /// <param name="now">The log time.</param>
    /// <param name="actor">The key of the actor with which the answer moves; empty if it goes along with all.</param>
    /// <param name="isKept">Whether it never expires.</param>
    public void Add(ByteString id, ByteString outcome, TimeSpan now, string actor, bool isKept = false) =>
        Add(new AnsweredCall { Id = id, Outcome = outcome, Time = (long)now.TotalMilliseconds, Actor = actor, IsKept = isKept });

    public void Remove(ByteString id)
    {
        if (!_byId.Remove(id, out var node)) return;
        node.List!.Remove(node);
        _bytes -= node.Value.Outcome.Length;
    }

    /// <summary>Shuts out the earlier leaders of a release's sender, and perhaps the groups that have had its slots.</summary>
    public void ShutOut(Call release, bool withFormerOwners)
    {
        if (release.Caller is not { } caller) return;
        _terms[caller.Source] = Math.Max(caller.Term, _terms.GetValueOrDefault(caller.Source));
        if (withFormerOwners) _groups.Raise(SlotRange.Of(release.CallerSlots), GroupOf(caller));
    }

    /// <summary>Hands over the answers of actors that leave, and says who is shut out.</summary>
    public void Export(SnapshotHeader shared, IReadOnlySet<string> actors)
    {
        shared.Calls.Add(All.Where(call => call.Actor.Length == 0 || actors.Contains(call.Actor)));
        foreach (var call in shared.Calls.Where(call => call.Actor.Length > 0)) Remove(call.Id);
        WriteCallers(shared);
    }

    /// <summary>Adds what another group has exported. The time of its answers begins anew.</summary>
    public void Import(SnapshotHeader shared, TimeSpan now)
    {
        foreach (var call in shared.Calls.Where(call => !_byId.ContainsKey(call.Id)))
            Add(call.Id, call.Outcome, now, call.Actor, call.IsKept);
        foreach (var caller in shared.Callers)
            _terms[caller.Source] = Math.Max(caller.Term, _terms.GetValueOrDefault(caller.Source));
        _groups.Raise(shared.CallerGroups);
        Open.Import(shared);
    }

    public void Expire(TimeSpan now)
    {
        while (_byAge.First?.Value is { } oldest && HasExpired(oldest, now)) Remove(oldest.Id);
    }

    public void WriteTo(SnapshotHeader header)
    {
        header.Cutoff = Cutoff;
        header.Calls.Add(All);
        header.OpenCommands.Add(Open.All);
        WriteCallers(header);
    }

    public void Restore(SnapshotHeader header)
    {
        _byId.Clear();
        _kept.Clear();
        _byAge.Clear();
        _terms.Clear();
        Open.Restore(header);
        (_bytes, Cutoff, _groups) = (0, header.Cutoff, SlotMap.Of(header.CallerGroups));
        foreach (var call in header.Calls) Add(call);
        foreach (var caller in header.Callers) _terms[caller.Source] = caller.Term;
    }

    private static bool HasExpired(AnsweredCall call, TimeSpan now) => now - TimeSpan.FromMilliseconds(call.Time) >= Retention;

    private static int GroupOf(Caller caller) =>
        int.TryParse(caller.Source.Split('@')[0], NumberStyles.None, CultureInfo.InvariantCulture, out var group) ? group : 0;

    private void WriteCallers(SnapshotHeader header)
    {
        header.Callers.Add(_terms.Select(term => new Caller { Source = term.Key, Term = term.Value }));
        header.CallerGroups = _groups.ToRuns();
    }

    private void Add(AnsweredCall call)
    {
        _byId.Add(call.Id, (call.IsKept ? _kept : _byAge).AddLast(call));
        _bytes += call.Outcome.Length;
    }
}
