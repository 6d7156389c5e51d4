using Raft.Simulation.Engine;

namespace Raft.Simulation.Archiving;

/// <summary>What happens to a call of the store.</summary>
internal enum CallFate
{
    Answered,
    Fails,
    Hangs,
    LosesAnswer,

    /// <summary>It fails, and takes effect afterwards.</summary>
    Late,
}

/// <summary>Draws the faults that only archivers meet.</summary>
internal sealed class ArchiveFaults(SeededRandom random)
{
    private static readonly TimeSpan Usual = TimeSpan.FromMilliseconds(8);
    private static readonly TimeSpan Slow = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan WrongClockTime = TimeSpan.FromSeconds(5);

    private readonly double _rate = 0.04 * random.NextDouble();

    /// <summary>For a few seconds, the clocks of all archivers may be wrong by up to a month.</summary>
    private readonly (TimeSpan From, TimeSpan Error) _wrongClock = (
        random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(15)),
        random.Chance(0.4) ? random.Between(TimeSpan.Zero, TimeSpan.FromDays(60)) - TimeSpan.FromDays(30) : TimeSpan.Zero);

    public bool AreOver { get; set; }

    public SeededRandom Random => random;

    public TimeSpan ClockErrorAt(TimeSpan now) =>
        !AreOver && now >= _wrongClock.From && now < _wrongClock.From + WrongClockTime ? _wrongClock.Error : TimeSpan.Zero;

    /// <summary>Returns how long a message takes. A slow one outlasts a hold of commits.</summary>
    public TimeSpan NextDelay() => random.Between(TimeSpan.Zero, Strikes(2 * _rate) ? Slow : Usual);

    /// <summary>Writes are few and matter most. Hangs are rare, because each takes a good part of a run.</summary>
    public CallFate NextFate(bool isWrite) => !Strikes(isWrite ? 5 * _rate : _rate) ? CallFate.Answered : random.Next(16) switch
    {
        0 => CallFate.Hangs,
        < 6 => CallFate.Fails,
        < 11 => CallFate.LosesAnswer,
        _ => CallFate.Late,
    };

    /// <summary>Sometimes flips a bit, and returns whether it has.</summary>
    public bool Damage(byte[] bytes)
    {
        if (!Strikes(5 * _rate)) return false;
        bytes[random.Next(bytes.Length)] ^= 1;
        return true;
    }

    private bool Strikes(double probability) => !AreOver && random.Chance(probability);
}
