namespace Raft.Actors.Configuration;

/// <summary>Which reads may rest on a lease, and so on the nodes' clocks (<c>raft.lease-reads</c>).</summary>
public readonly record struct LeaseReads
{
    private readonly string? _name;

    private LeaseReads(string name) => _name = name;

    /// <summary>None. A read with <c>ReadConsistency.Lease</c> is refused.</summary>
    public static LeaseReads Off => default;

    /// <summary>Those with <c>ReadConsistency.Lease</c>, which the leader answers.</summary>
    public static LeaseReads On { get; } = new("on");

    /// <summary>All that are not stale. Any replica answers them, and a write waits for the replicas that do.</summary>
    public static LeaseReads All { get; } = new("all");

    /// <summary>True is <see cref="On"/> and false is <see cref="Off"/>, as in HOCON.</summary>
    /// <param name="isOn">The flag.</param>
    public static implicit operator LeaseReads(bool isOn) => isOn ? On : Off;

    /// <summary>The value as HOCON writes it.</summary>
    public override string ToString() => _name ?? "off";

    /// <exception cref="FormatException">The text is none of the values.</exception>
    internal static LeaseReads Parse(string text) =>
        text.Equals(All._name, StringComparison.OrdinalIgnoreCase) ? All : FlagText.Parse(text);
}
