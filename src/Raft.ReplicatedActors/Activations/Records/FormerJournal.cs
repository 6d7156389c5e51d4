using System.IO.Hashing;
using System.Text;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Records;

/// <summary>Reads what release 0.5 has kept of a handler's calls. That has only hashes, and names no receiver.</summary>
internal static class FormerJournal
{
    /// <summary>The number of dates in a query that did not count as arguments.</summary>
    private const int MaxDates = 4;

    /// <summary>Returns the steps of a job's failed attempts, and the answers to its queries; null if there are none.</summary>
    public static RecordPart? Of(ActorJob job, AnsweredCalls calls)
    {
        List<AwaitedCall> all = [.. job.Call.Awaited];
        for (var number = 0; calls.HasExpiring && calls.Find(IdOfQueries(job, number)) is { } saved; number++)
            all.AddRange(saved.Awaited);
        if (all.Count == 0) return null;
        var part = new RecordPart();
        foreach (var call in all.Where(call => !call.HasAnswerHash || !call.Outcome.IsEmpty).OrderBy(call => !call.HasAnswerHash))
        {
            var (number, kind) = (part.Steps.Count, call.HasAnswerHash ? StepKind.Query : StepKind.Command);
            var former = new AwaitedCall(call) { Outcome = ByteString.Empty };
            var step = new RecordStep { Number = number, Kind = kind, Id = call.Id, Position = call.Position, Former = former };
            part.Steps.Add(step);
            var failure = new Outcome { Failed = "It has failed before.", IsHalfDone = !IsVoid(call) };
            failure.Awaited.Add(call.Awaited);
            var outcome = call.HasFailed ? failure.ToByteString() : call.Outcome;
            if (!outcome.IsEmpty) part.Answers.Add(new StepAnswer { Number = number, Outcome = outcome });
            if (call.HasFailed) part.Due.Add(number);
        }

        return part;
    }

    /// <summary>Returns the step of a call, and how this release writes it; null if it has none.</summary>
    /// <param name="steps">The unclaimed steps of release 0.5.</param>
    /// <param name="asked">The call as a step.</param>
    /// <param name="call">The call.</param>
    /// <param name="job">The handler's job.</param>
    /// <param name="all">The number of all steps.</param>
    public static (RunStep Step, RecordStep Named)? Find(
        IReadOnlyList<RunStep> steps, RecordStep asked, Call call, ActorJob job, int all)
    {
        if (asked.Kind == StepKind.Query)
        {
            var (method, dates) = ($"{call.Kind} {asked.Method} {call.Name.Length} {call.Name}", 0);
            var question = (ulong)FormerArguments.Hash(method, call.Message.Span, _ => dates++ < MaxDates ? 0 : null, null);
            return steps.FirstOrDefault(one => one.Step.Former.Question == question) is { } query ? (query, query.Step) : null;
        }

        var byPosition = steps.ToDictionary(one => one.Step.Position);

        // A journal of release 0.4 has no marks, and so does not tell its numbers.
        for (var (number, last) = (1, steps.Max(one => one.Step.Former.Mark?.Number ?? all)); number <= last; number++)
        {
            var position = Steps.PositionOf(asked, job.Key, number);
            if (byPosition.GetValueOrDefault(Steps.Hash(position)) is not { Step: var step } found) continue;
            if (!Fits(step.Former.Mark, call, job)) continue;
            var first = RecordIds.Hash(position + job.Identity);
            var named = new RecordStep(asked) { Number = step.Number, Id = step.Id, Position = step.Position };
            (named.Former, named.FirstId) = (step.Former, first != step.Id ? first : ByteString.Empty);
            return (found, named);
        }

        return null;
    }

    /// <summary>Whether a command has the values of the one that has left a mark. Dates moved with the handler's own.</summary>
    public static bool Fits(CallMark? mark, Call call, ActorJob job)
    {
        if (mark is null) return true;
        List<uint> values = [];
        FormerArguments.Hash("", call.Message.Span, OffsetOf, values);
        return values.SequenceEqual(mark.Values);

        long? OffsetOf(DateTimeOffset date) => (date - job.UtcNow).Ticks is var offset
            && (offset == 0 || (offset % TimeSpan.TicksPerSecond == 0 && date.Ticks % TimeSpan.TicksPerSecond != 0))
            ? offset
            : null;
    }

    /// <summary>Returns how a command starts again that was under way, and had begun to send commands.</summary>
    /// <param name="open">The command.</param>
    /// <param name="groups">The names that its identity may begin with.</param>
    /// <returns>Null for a message or a reminder, which comes again by itself.</returns>
    public static RecordStart? StartOf(OpenCommand open, IEnumerable<string> groups)
    {
        if (Entries.ParseCommand(open.Command.Memory) is not { Call: { } call } command) return null;
        var start = new RecordStart { Call = call.ToByteString(), HasKey = open.Key.Length > 0 };
        if (!start.HasKey)
        {
            var first = call.FirstCallId.IsEmpty ? call.CallId : call.FirstCallId;
            start.Identity = first.IsEmpty ? call.Identity : RecordIds.IdentityOf(first);
            return start;
        }

        (call.ShapeId, call.Shape, call.Request) = (0, ByteString.Empty, ByteString.Empty);
        var hash = Convert.ToHexString(Digest.Of(command.ToByteArray()).ToBytes())[..16];
        start.Identity = groups.Select(group => $"{group}/{hash}/{open.Key}")
            .FirstOrDefault(identity => RecordIds.Of(identity, open.Actor) == open.Id, "");
        return start;
    }

    private static bool IsVoid(AwaitedCall command) =>
        command.HasAnswerHash || (command.HasFailed && command.Awaited.All(IsVoid));

    private static ByteString IdOfQueries(ActorJob job, int number)
    {
        var hash = new XxHash128();
        hash.Append(Encoding.UTF8.GetBytes($"queries {number} {job.Key.Length} {job.Key}{job.Identity}"));
        foreach (var call in job.Call.Awaited) hash.Append(call.ToByteArray());
        return ByteString.CopyFrom(hash.GetCurrentHash());
    }
}
