using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Calls;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Records;

/// <summary>
/// Makes the calls of a command's handler steps of its record. A call that an earlier run has made gets that run's answer, and a
/// command leaves only once its step is certain to be committed. Thread-safe.
/// </summary>
/// <param name="job">The handler's job.</param>
/// <param name="record">Its record.</param>
/// <param name="attempts">Sends its calls.</param>
internal sealed class RecordedCalls(ActorJob job, HandlerRecord record, CallAttempts attempts)
{
    private static readonly TimeSpan FormatPause = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();

    /// <summary>The answers of earlier runs that are claimed, by the order in which the handler got them then.</summary>
    private PriorityQueue<TaskCompletionSource, int>? _replayed;

    /// <summary>Whether an earlier run has sent a one-way call ahead of its commit, which this one has yet to claim.</summary>
    public bool WasSent(Call message) => record.Has(Steps.Of(StepKind.Command, message, MethodOf(message)));

    public async Task<Outcome> SendAsync(Call call, IdempotencyKey? key, CancellationToken stop)
    {
        RequireOwnKey(call, key);
        Outcome? outcome = null;
        record.Refusals.OnCalling();
        try
        {
            var asked = Steps.Of(StepKind.Command, call, MethodOf(call), key);
            asked.Slot = job.Catalog.SlotOf(call.Kind, call.Name);
            var claimed = record.Claim(asked, call);
            if (claimed is { Answer: not null, IsDue: false })
            {
                Address(call, claimed);
                return outcome = await ReplayAsync(claimed).ConfigureAwait(true);
            }

            // The earlier run may have undone its work after the refusal of a cycle, as after any other.
            if (claimed is null or { Answer.HasRefused: true }
                && record.HoldAsync(asked, isNew: claimed is null) is { IsCompleted: false } held)
                await job.PauseUntilAsync(held.WaitAsync(stop)).ConfigureAwait(true);
            while (!job.Sequencer.KeepsRecords)
            {
                attempts.Obstacle = "It can await commands only when all members of its group have started with this release.";
                await job.PauseAsync(FormatPause, stop).ConfigureAwait(true);
            }

            while (!job.TryHoldRecord(record.Bytes)) await job.PauseAsync(GroupMemory.LookInterval, stop).ConfigureAwait(true);
            stop.ThrowIfCancellationRequested();
            var isLocal = key is null && job.Host.OwnerOf(asked.Slot) == job.Host.Group;
            var mayFollow = isLocal && !HandlerOf(call).MayWorkOutside;
            var (step, saving) = record.Begin(asked, claimed, key is not null, mayFollow);
            Address(call, step);
            if (!mayFollow || !saving.IsCertain) await CommitAsync(saving).ConfigureAwait(true);
            (outcome, var isDoubtful) = await SendAsync(call, key, isLocal, saving, stop).ConfigureAwait(true);
            if (Volatile.Read(ref _replayed) is not null) await InTurnAsync(int.MaxValue).ConfigureAwait(true);
            record.OnAnswered(step, call, outcome, isDoubtful);
            return outcome;
        }
        finally
        {
            record.Refusals.OnReturned(outcome);
        }
    }

    public Task<Outcome> AskAsync(Call query, Func<Task<Outcome>> ask) =>
        AskAsync(Steps.Of(StepKind.Query, query, MethodOf(query)), query, ask);

    /// <summary>A search counts as a query of an actor without a name.</summary>
    public async Task<CoveredPages> SearchAsync(SearchStates question, Func<Task<CoveredPages>> ask)
    {
        var query = new Call { Kind = question.Kind, Message = ByteString.CopyFromUtf8(question.ToString()) };
        var asked = Steps.Of(StepKind.Query, query, question.Index);
        if (record.Claim(asked, query) is { } claimed) return CoveredPages.Parser.ParseFrom(claimed.Answer!.Result);
        var pages = await ask().ConfigureAwait(false);
        record.Add(asked, Outcomes.Done(pages.ToByteArray()));
        return pages;
    }

    /// <summary>So does each page of a list.</summary>
    public async IAsyncEnumerable<string> ListAsync(
        string kind, string prefix, string after, Func<string, IAsyncEnumerable<string>> listAfter)
    {
        while (true)
        {
            var query = new Call { Kind = kind, Message = new ListActors { Prefix = prefix, After = after }.ToByteString() };
            var asked = Steps.Of(StepKind.Query, query, nameof(ListAsync));
            var answer = await AskAsync(asked, query, PageAsync).ConfigureAwait(true);
            var page = ActorList.Parser.ParseFrom(answer.Result).Actors;
            foreach (var actor in page) yield return after = actor.Name;
            if (page.Count < ActorListing.PageSize) yield break;
        }

        async Task<Outcome> PageAsync()
        {
            var page = new ActorList();
            await foreach (var name in listAfter(after).ConfigureAwait(true))
            {
                page.Actors.Add(new ActorInGroup { Name = name });
                if (page.Actors.Count == ActorListing.PageSize) break;
            }

            return Outcomes.Done(page.ToByteArray());
        }
    }

    /// <summary>The first run gets the stored copy too, so that no run sees more of the value than another.</summary>
    public async Task<T> OnceAsync<T>(string name, Func<Task<T>> function)
    {
        var asked = new RecordStep { Kind = StepKind.Once, Method = name };
        var results = job.Catalog.Shapes.Results;
        Outcome outcome;
        if (record.Claim(asked, call: null) is { } claimed)
        {
            outcome = await ReplayAsync(claimed).ConfigureAwait(true);
        }
        else
        {
            var source = new CommandContext(default) { Seed = $"{job.Identity} {job.Key} once {name}" };
            var value = await new OnceScope(job, source).RunAsync(function).ConfigureAwait(true);
            outcome = Outcomes.Done(job.Catalog.Codec.Write(value));
            outcome.ResultShape = results.TextOf(typeof(T), typeof(Once));
            if (Volatile.Read(ref _replayed) is not null) await InTurnAsync(int.MaxValue).ConfigureAwait(true);
            record.Add(asked, outcome);
        }

        return results.Read<T>(Outcomes.ResultOf(outcome), new Once());
    }

    private async Task<Outcome> AskAsync(RecordStep asked, Call query, Func<Task<Outcome>> ask)
    {
        if (record.Claim(asked, query) is { } claimed) return await ReplayAsync(claimed).ConfigureAwait(true);
        var outcome = await ask().ConfigureAwait(true);
        if (Volatile.Read(ref _replayed) is not null) await InTurnAsync(int.MaxValue).ConfigureAwait(true);
        record.Add(asked, outcome);
        return outcome;
    }

    /// <summary>The group would let the command wait for the answer to the key, which this handler has yet to give.</summary>
    private void RequireOwnKey(Call call, IdempotencyKey? key)
    {
        if (key is { } given && (job.Command?.HasKey ?? job.Resumed?.HasKey) == true
            && job.Identity!.Split('/', 3) is [_, _, var used] && used == given.Value)
            throw new ActorDefinitionException(
                $"{job.Call.Kind}.{job.Signature} passes its own idempotency key on to {call.Type}. Leave it out: an awaited "
                + "command takes effect once without a key.");
    }

    private MessageHandler HandlerOf(Call call) => job.Catalog.Find(call.Kind)!.Find(call.Type, call.FullType)!;

    private string MethodOf(Call call) => HandlerOf(call).StoredName.Short;

    /// <summary>The bytes of a command with an idempotency key must be the same in each run.</summary>
    private void Address(Call call, RunStep step)
    {
        if (step.Step.Id.IsEmpty) return;
        (call.CallId, call.FirstCallId, call.CallerSlot, call.IsStep) = (step.Step.Id, step.Step.FirstId, job.Slot, true);

        // An operator may resend any handler that ends half done.
        (call.IsRetried, call.IsRepeated) = (true, step.IsDoubtful);
        call.Caller = new Caller { Source = job.Sequencer.Source, Term = job.Sequencer.Term.Value };
        if (step.Step.Former is { } former) call.Awaited.Add(former.Awaited);
    }

    private async Task CommitAsync(Saving saving)
    {
        await job.PauseUntilAsync(saving.Task).ConfigureAwait(true);
        if (!await saving.Task.ConfigureAwait(true))
            throw new OperationCanceledException($"The handler of {job.Call.Type} has ended.");
    }

    private async Task<(Outcome, bool IsDoubtful)> SendAsync(
        Call call, IdempotencyKey? key, bool isLocal, Saving saving, CancellationToken stop)
    {
        if (isLocal && await attempts.TrySendAsync(call, Submit, stop).ConfigureAwait(true) is { } answer) return (answer, false);
        if (isLocal) job.Scheduler.Turns.Post(() => job.Sequencer.Records.Save(job, saving));
        if (isLocal) await CommitAsync(saving).ConfigureAwait(true);
        return await attempts.SendAsync(call, key, consistency: null, stop).ConfigureAwait(true);

        Task<ReadOnlyMemory<byte>> Submit(ActorCommand command) => job.Sequencer.Records.SendAsync(job, saving, command, stop);
    }

    private async Task<Outcome> ReplayAsync(RunStep step)
    {
        await InTurnAsync(step.Order).ConfigureAwait(true);
        return step.Answer!;
    }

    /// <summary>
    /// Hands out the answers that are there one at a time, the earliest first, so that parallel branches take the same turns as
    /// before. It never waits for a step that this run has not claimed, because that may not come.
    /// </summary>
    private Task InTurnAsync(int order)
    {
        var (turn, isFirst) = (new TaskCompletionSource(), false);
        lock (_lock)
        {
            isFirst = _replayed is null;
            (_replayed ??= new()).Enqueue(turn, order);
        }

        if (isFirst) _ = HandOutAsync();
        return turn.Task;
    }

    private async Task HandOutAsync()
    {
        while (true)
        {
            await Task.Yield();
            TaskCompletionSource? next;
            lock (_lock)
            {
                if (!_replayed!.TryDequeue(out next, out _)) _replayed = null;
            }

            if (next is null) return;
            next.SetResult();
        }
    }

    /// <summary>Stands for the message of a <c>Once</c> where its value is read.</summary>
    private sealed class Once;
}
