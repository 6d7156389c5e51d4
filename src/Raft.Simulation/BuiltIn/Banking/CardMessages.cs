using Raft.ReplicatedActors;

namespace Raft.Simulation.Banking;

/// <summary>Replaces the periodic reminder of a card; a period of 0 cancels it.</summary>
internal sealed record BillEvery(int Number, int Milliseconds) : INumbered;

/// <summary>Replaces the reminder that deletes a card, by one with a date or by one in log time.</summary>
internal sealed record ExpireAfter(int Number, int Milliseconds, bool IsDated) : INumbered;

/// <summary>Replaces the timer of a card; a period of 0 stops it. The answer has the stamp before it if it is a call.</summary>
internal sealed record TickEvery(int Number, int Milliseconds, string Part = Parts.Own) : INumbered;

/// <summary>Deletes a card. The answer has its last stamp.</summary>
internal sealed record Shred(int Number) : INumbered;

/// <summary>In one transaction, may delete the other card, starts its timer, and waits for longer than a tick.</summary>
internal sealed record Reissue(int Number, int Milliseconds, bool Shreds, bool Fails) : INumbered;

internal sealed record Bill(int Number) : ICommand;

internal sealed record Expire(int Number) : ICommand;

internal sealed record Tick(int Number, int StartedBy) : ICommand;
