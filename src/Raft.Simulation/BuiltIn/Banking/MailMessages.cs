using Raft.ReplicatedActors;

namespace Raft.Simulation.Banking;

/// <summary>How mail reaches a clerk, and what the handler does with it.</summary>
internal enum MailKind
{
    Letter,

    /// <summary>A letter that the clerk refuses once its handler no longer fails.</summary>
    Junk,

    /// <summary>A message that only the second build knows.</summary>
    Parcel,

    /// <summary>A message whose handler awaits calls before it fails.</summary>
    Contract,

    /// <summary>A reminder with a delay in log time.</summary>
    Delayed,

    /// <summary>A reminder with a date.</summary>
    Dated,

    /// <summary>A periodic reminder, which its first success cancels.</summary>
    Periodic,
}

/// <summary>The content of a message or reminder for a clerk.</summary>
/// <param name="Number">The client's command that has caused it.</param>
/// <param name="Index">Its place among the mail of that command.</param>
/// <param name="Kind">How it is sent and handled.</param>
/// <param name="Failures">The number of runs of its handler that fail.</param>
internal sealed record Mail(int Number, int Index, MailKind Kind, int Failures)
{
    public const int Always = int.MaxValue;

    /// <summary>Names the step of the clerk that handles it, or of the sender that gets it back.</summary>
    public string Part() => $"mail {Index}";

    /// <summary>Whether it is junk that its sender does not want back, so that the clerk's inbox must keep it.</summary>
    public bool StaysIfRefused() => Kind == MailKind.Junk && Index % 2 == 1;
}

/// <summary>Makes an account send mail to a clerk, with a pause after each batch.</summary>
/// <remarks>The mail is drawn from a seed, since all of it would exceed the smallest limit of a command.</remarks>
internal sealed record Post(int Number, string To, int Seed, TimeSpan Pause) : INumbered
{
    public static string PartOf(int batch) => batch == 0 ? Parts.Own : $"batch {batch}";

    public IReadOnlyList<Mail[]> Batches() => MailCalls.BatchesOf(this);
}

/// <summary>Replaces the reminder of a clerk.</summary>
internal sealed record SetChore(int Number, Mail Mail, TimeSpan Delay) : INumbered;

internal sealed record PostMore(Post Post, int Batch) : ICommand;

/// <summary>Mail for any build of the clerk.</summary>
/// <param name="Mail">The content.</param>
/// <param name="Pages">Has the number of the mail when the letter is sent. Its sender then clears it.</param>
internal sealed record Letter(Mail Mail, List<int> Pages) : ICommand
{
    public static Letter Of(Mail mail) => new(mail, [mail.Number]);
}

internal sealed record Parcel(Mail Mail) : ICommand;

internal sealed record Contract(Mail Mail) : ICommand;

internal sealed record Countersign(Mail Mail, string Witness) : ICommand;

internal sealed record ReturnMail(Mail Mail) : ICommand;
