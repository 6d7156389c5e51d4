using System.IO.Hashing;
using System.Text;
using Raft.Actors.Protocol;

namespace Raft.Actors.Membership;

/// <summary>
/// Where the log of a recovered cluster begins. The old cluster may have gone on beyond this node's log or backup, and clients
/// hold its indexes as revisions and positions, and its terms as fencing tokens. So the new cluster leaves a gap. Pure.
/// </summary>
internal static class NewHistory
{
    /// <summary>More entries than a cluster writes in a day at its highest rate.</summary>
    private const long IndexGap = 1L << 33;

    /// <summary>
    /// Two clusters from one backup begin at different places within this range. It is small enough for 300,000 recoveries
    /// in a row before an index passes 2^53, up to which JavaScript reads it exactly.
    /// </summary>
    private const ulong IndexSpread = 1UL << 34;

    /// <summary>Returns the entry after which the new log begins.</summary>
    /// <param name="last">The last entry of the old log.</param>
    /// <param name="term">The node's term in the old cluster.</param>
    /// <param name="cluster">The new cluster.</param>
    /// <param name="recoveryNumber">The number of the recovery; 0 for a restore, whose cluster always has a new id.</param>
    public static LogPoint StartOf(LogPoint last, Term term, ClusterId cluster, long recoveryNumber = 0) => last with
    {
        Index = last.Index + IndexGap
            + (long)(XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(cluster.Value), seed: recoveryNumber) % IndexSpread),
        Term = new Term(term.Value + Term.HistoryGap),
    };
}
