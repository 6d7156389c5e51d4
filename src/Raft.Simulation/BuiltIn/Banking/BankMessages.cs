using Raft.ReplicatedActors;

namespace Raft.Simulation.Banking;

/// <summary>A command of a client, whose number all that follows from it carries.</summary>
internal interface INumbered : ICommand<Receipt>
{
    int Number { get; }
}

/// <summary>One change of an actor.</summary>
/// <param name="Stamp">Differs for each run of a handler, so it tells a committed run from one that was dropped.</param>
/// <param name="Command">The number of the client's command that caused it.</param>
/// <param name="Part">Which of that command's effects it is.</param>
internal sealed record Step(int Stamp, int Command, string Part)
{
    /// <summary>Returns the event of a handler that deletes the state with this stamp.</summary>
    public static Step Deletion(int stamp) => new(stamp, Command: 0, "deletion");
}

/// <summary>An answer.</summary>
/// <param name="Stamp">The stamp of the state that it rests on; 0 for an actor that does not exist.</param>
internal sealed record Receipt(int Stamp);

/// <summary>A state that remembers its last changes.</summary>
internal abstract record Trail
{
    private const int Kept = 3;

    public IReadOnlyList<Step> Steps { get; init; } = [];

    public int Stamp() => Steps is [.., var last] ? last.Stamp : 0;

    public IReadOnlyList<Step> Then(ActorContext context, int command, string part) =>
        [.. Steps.TakeLast(Kept - 1), new Step(context.Random.Next(1, int.MaxValue), command, part)];
}

internal sealed record SendMoney(int Number, string To, int Amount) : INumbered;

internal sealed record SetMoneyAside(int Number, int Amount) : INumbered;

internal sealed record SetAlarm(int Number, TimeSpan Delay) : INumbered;

/// <summary>Pays the other account of the branch twice, in one transaction.</summary>
internal sealed record MoveMoney(int Number, int Amount, bool Fails) : INumbered;

/// <summary>Writes two notes to a journal, and waits in between.</summary>
internal sealed record Report(int Number, string Journal, TimeSpan Pause) : INumbered;

/// <summary>Changes the state and sends money, and then throws or takes too long.</summary>
internal sealed record Misbehave(int Number, bool Hangs, bool Listens) : INumbered;

/// <summary>Replaces the text of a journal.</summary>
internal sealed record Rewrite(int Number, int Length) : INumbered;

internal sealed record TakeMoney(int Number, string Part, int Amount, int SentBy) : ICommand;

internal sealed record ReturnMoney(int Number, int Amount, int SentBy) : ICommand;

internal sealed record FreeMoney(int Number, int SentBy) : ICommand;

internal sealed record Ring(int Number, DateTimeOffset Date, int SentBy) : ICommand;

internal sealed record Note(int Number, string Part, int SentBy) : ICommand<Receipt>;

internal sealed record Look : IQuery<Receipt>;

/// <summary>The failure of a handler that is meant to fail.</summary>
internal sealed class PlannedFailureException() : Exception("The handler fails on purpose.");
