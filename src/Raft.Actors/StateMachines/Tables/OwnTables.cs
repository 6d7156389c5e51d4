namespace Raft.Actors.Tables;

/// <summary>
/// The numbers of the tables that the runtime adds to those of any state machine. Stores contain them, so they never change.
/// </summary>
internal static class OwnTables
{
    /// <summary>A snapshot has the rows of these four, in this order, before the state machine's head.</summary>
    public const byte Sessions = 192, Keys = 193, Effects = 194, BriefKeys = 195;

    /// <summary>Each of them has an index by id, whose number is higher by this.</summary>
    public const int ToIndex = 8;

    public static bool IsInSnapshot(byte table) => table is >= Sessions and <= BriefKeys;
}
