namespace Raft.Actors.StateMachines.KeyValue.Keys;

/// <summary>The numbers of the store's tables. State stores contain them, so they never change.</summary>
internal static class StoreTables
{
    public const int Leases = 1;
    public const int Keys = 2;
    public const int KeysOfLeases = 64;
    public const int KeyCountsOfLeases = 65;
    public const int Contenders = 66;
    public const int ContenderCounts = 67;
    public const int ImplicitLeasesByEnd = 68;
}
