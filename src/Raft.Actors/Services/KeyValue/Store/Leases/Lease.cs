using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.StateMachines.KeyValue.Leases;

/// <summary>The replicated state of a lease (docs/design/store.md).</summary>
/// <param name="Id">The index of the entry that granted it; negative for the further ones of an entry.</param>
/// <param name="TimeToLive">For how long it lasts after each renewal.</param>
/// <param name="RenewedAt">The log time of the last renewal that the log knows of.</param>
/// <param name="Revision">The index of the entry that changed it last.</param>
/// <param name="Term">The term of that entry.</param>
/// <param name="IsOpen">Whether the leader of that term may renew it without an entry.</param>
internal readonly record struct Lease(long Id, TimeSpan TimeToLive, TimeSpan RenewedAt, long Revision, Term Term, bool IsOpen)
{
    public static readonly TimeSpan MinTimeToLive = TimeSpan.FromMilliseconds(100);

    public static readonly TimeSpan MaxTimeToLive = TimeSpan.FromDays(3650);

    /// <summary>The id of the scope of the client that was granted it; 0 if that was not limited.</summary>
    public long Scope { get; init; }

    /// <summary>Whether a put with a time to live has made it. It then ends with its last key.</summary>
    public bool IsImplicit { get; init; }

    public static bool IsTimeToLive(long milliseconds) =>
        milliseconds >= Milliseconds(MinTimeToLive) && milliseconds <= Milliseconds(MaxTimeToLive);

    public static long Milliseconds(TimeSpan time) => time.Ticks / TimeSpan.TicksPerMillisecond;

    public static Lease Of(LeaseItem item) => new(
        item.Id, TimeSpan.FromMilliseconds(item.TimeToLive), TimeSpan.FromMilliseconds(item.RenewedAt), item.Revision,
        new Term(item.Term), item.IsOpen)
    {
        Scope = item.Scope,
        IsImplicit = item.IsImplicit,
    };

    /// <summary>
    /// Whether there may be renewals that neither the log nor the leader of a term knows of: those that an earlier leader has
    /// acknowledged, or those in the part of the history that a restore has lost.
    /// </summary>
    public bool IsInheritedIn(Term term) => (IsOpen && Term < term) || IsOfEarlierHistory(Term, term);

    public static bool IsOfEarlierHistory(Term changedIn, Term now) => now.Value - changedIn.Value >= changedIn.GapToNextHistory;

    public LeaseItem ToItem() => new()
    {
        Id = Id,
        TimeToLive = Milliseconds(TimeToLive),
        RenewedAt = Milliseconds(RenewedAt),
        Revision = Revision,
        Term = Term.Value,
        IsOpen = IsOpen,
        Scope = Scope,
        IsImplicit = IsImplicit,
    };
}
