using System.Globalization;
using Raft.Actors.StateMachines;
using Raft.Coordination;
using Raft.Simulation.Clusters;

namespace Raft.Simulation.Leasing;

/// <summary>Compares the holders of each lock, and what they write under it.</summary>
internal sealed class LockLedger(SimulatedGroup group)
{
    /// <summary>Begins the keys to which holders write their tokens.</summary>
    public const string Guarded = "guarded/";

    private const string Source = "docs/leases.md";

    private readonly Dictionary<string, (string Holder, LockHandle Handle)> _newest = [];
    private readonly Dictionary<string, long> _written = [];

    public WorkloadRule OneHolder { get; } = new("a lock has one holder", group, Source);

    public WorkloadRule TokensRise { get; } = new("fencing tokens rise", group, Source);

    /// <summary>A lost lock stays lost, so two holders can only meet when the second one begins.</summary>
    public void OnAcquired(string holder, LockHandle handle)
    {
        if (_newest.TryGetValue(handle.Name, out var former))
        {
            var fact = $"{former.Holder} acquired '{handle.Name}' with token {former.Handle.FencingToken}";
            var next = $"{holder} has acquired it with token {handle.FencingToken}";
            if (!OneHolder.Holds(!former.Handle.IsHeld))
                OneHolder.Violated($"{fact}, and holds it for another {former.Handle.Remaining}", next);
            if (!TokensRise.Holds(handle.FencingToken > former.Handle.FencingToken)) TokensRise.Violated(fact, next);
        }

        _newest[handle.Name] = (holder, handle);
    }

    /// <summary>The first node has applied an entry.</summary>
    public void OnCommitted(CommandContext context)
    {
        foreach (var change in context.Published.Where(change => change.Topic.StartsWith(Guarded, StringComparison.Ordinal)))
        {
            var token = long.Parse(change.Value!.Value.Span, CultureInfo.InvariantCulture);
            var highest = _written.GetValueOrDefault(change.Topic);
            if (TokensRise.Holds(token >= highest)) _written[change.Topic] = token;
            else TokensRise.Violated($"token {highest} has written {change.Topic}", $"token {token} does at {context.Index}");
        }
    }
}
