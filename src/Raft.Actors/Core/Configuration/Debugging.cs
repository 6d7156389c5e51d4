using System.Diagnostics;
using Akka.Actor;
using Akka.Actor.Setup;

namespace Raft.Actors.Configuration;

/// <summary>
/// Says whether a debugger is attached. It may stop the process for any time, or end it, so no time limit of the program's code
/// runs out meanwhile, and no command is blamed for the end (docs/debugging.md). Thread-safe.
/// </summary>
/// <param name="isOn">Asked each time, because a debugger can come and go.</param>
internal sealed class Debugging(Func<bool> isOn) : Setup
{
    /// <summary>For a simulation, which must run the same in a debugger.</summary>
    public static Debugging Never { get; } = new(static () => false);

    public static Debugging OfProcess { get; } = new(static () => Debugger.IsAttached);

    public bool IsOn => isOn();

    public static Debugging Of(ActorSystem system) => system.Settings.Setup.Get<Debugging>().GetOrElse(OfProcess);
}
