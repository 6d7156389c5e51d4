using Raft.Actors.StateMachines;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Banking;

/// <summary>Draws the commands that cause mail. They use few senders and receivers, so that their mail meets in lanes.</summary>
internal static class MailCalls
{
    private const int MaxBatches = 4;
    private const int BatchSize = 2;

    private static readonly MailKind[] Messages =
        [MailKind.Letter, MailKind.Letter, MailKind.Letter, MailKind.Junk, MailKind.Parcel, MailKind.Parcel, MailKind.Contract];

    private static readonly MailKind[] Reminders = [MailKind.Delayed, MailKind.Dated, MailKind.Periodic];

    public static ActorCall Next(Random random, int number)
    {
        var (clerk, pause) = ($"k{random.Next(2) + 1}", TimeSpan.FromMilliseconds(random.Next(400)));
        if (random.Next(3) == 0)
        {
            // Discarding a periodic reminder's firing does not end the reminder.
            var kind = Reminders[random.Next(Reminders.Length)];
            var failures = kind == MailKind.Periodic ? random.Next(5) : Failures(random, oneIn: 1);
            return ActorCall.To<Clerk>(clerk, new SetChore(number, new Mail(number, Index: 0, kind, failures), pause));
        }

        var sender = Account.NameOf(2 * random.Next(2));
        return ActorCall.To<Account>(sender, new Post(number, clerk, random.Next(), pause));
    }

    public static IReadOnlyList<Mail[]> BatchesOf(Post post)
    {
        var random = new StableRandom((ulong)post.Seed);
        Mail Draw(int index) => new(post.Number, index, Messages[random.Next(Messages.Length)], Failures(random, oneIn: 4));
        return [.. Enumerable.Range(0, BatchSize * random.Next(1, MaxBatches + 1)).Select(Draw).Chunk(BatchSize)];
    }

    /// <summary>Mail that fails succeeds within its policy, or after a resend, or never.</summary>
    private static int Failures(Random random, int oneIn) =>
        random.Next(oneIn) > 0 ? 0 : random.Next(6) == 0 ? Mail.Always : random.Next(1, ClerkBuild.Policy.MaxAttempts + 2);
}
