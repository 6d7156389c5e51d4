using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Effects;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Tests.Fixtures;
using Raft.ReplicatedActors.Tests.Time;

namespace Raft.ReplicatedActors.Tests.Mail;

public sealed record Send(string To, string[] Texts, bool WantsBack = false) : ICommand;

public sealed record SendWithReturn(string To, string Text, string Back) : ICommand;

public sealed record Schedule(string How, string Text) : ICommand;

public sealed record Consult(string[] Texts) : ICommand;

public sealed record Entrust(string To, string[] Texts) : ICommand;

public sealed record Escalate : ICommand;

public sealed record AskDeputy : ICommand;

public sealed record AskExpert : ICommand;

public sealed record Unschedule : ICommand;

public sealed record Note(string Text) : ICommand;

public sealed record GetNotes : IQuery<List<string>>;

/// <summary>The service that clerks depend on.</summary>
public sealed class Desk
{
    /// <summary>The texts for which it is down.</summary>
    public HashSet<string> Failing { get; } = [];

    public bool AcceptsAll { get; set; }

    /// <summary>Each run of a handler: the text and the second.</summary>
    public List<string> Tried { get; } = [];

    /// <summary>The ids that handlers have drawn.</summary>
    public HashSet<Guid> Ids { get; } = [];
}

public sealed class Clerk(Desk desk) : ReplicatedActor<List<string>>
{
    public void Handle(Send send, ActorContext context)
    {
        foreach (var text in send.Texts)
            context.Tell<Clerk>(send.To, new Note(text), ifRefused: send.WantsBack ? new Note($"back {text}") : null);
    }

    public void Handle(SendWithReturn send, ActorContext context) =>
        context.Tell<Clerk>(send.To, new Note(send.Text), ifRefused: new Note(send.Back));

    public void Handle(Schedule schedule, ActorContext context)
    {
        var (note, time) = (new Note(schedule.Text), TimeSpan.FromSeconds(100));
        switch (schedule.How)
        {
            case "delay": context.Remind("later", time, note); break;
            case "effect": context.Emit(note); break;
            case "date": context.RemindAt("later", context.UtcNow + time, note); break;
            default: context.RemindEvery("later", time, note); break;
        }
    }

    public void Handle(Entrust entrust, ActorContext context) => context.Tell<Clerk>(entrust.To, new Consult(entrust.Texts));

    public async Task Handle(Consult consult, ActorContext context)
    {
        foreach (var text in consult.Texts)
            await (text == "hang" ? new TaskCompletionSource().Task : context.Get<Clerk>("expert").TellAsync(new Note(text)));
    }

    public void Handle(Escalate escalate, ActorContext context) => context.Tell<Clerk>("bob", new AskDeputy());

    public Task Handle(AskDeputy ask, ActorContext context) => context.Get<Clerk>("deputy").TellAsync(new AskExpert());

    public async Task Handle(AskExpert ask, ActorContext context)
    {
        desk.Ids.Add(context.NewGuid());
        if (desk.Failing.Remove("before the call")) throw new HttpRequestException("503");
        await context.Get<Clerk>("expert").TellAsync(new Note("asked"));
        if (desk.Failing.Remove("after the call")) await new TaskCompletionSource().Task;
        State.Add("done");
    }

    public void Handle(Unschedule unschedule, ActorContext context) => context.CancelReminder("later");

    public void Handle(Note note, ActorContext context)
    {
        desk.Tried.Add($"{note.Text} {(context.UtcNow - Alarms.Start).TotalSeconds}");
        State.Add(note.Text);
        if (desk.Failing.Contains(note.Text)) throw new HttpRequestException("503");
        if (note.Text == "refuse" && !desk.AcceptsAll) throw new ActorRefusedException("No.");
        if (note.Text == "delete") context.Delete();
        if (note.Text == "pass on") context.Tell<Clerk>("cid", new Note("passed"));
    }

    public List<string> Handle(GetNotes query) => State;
}

/// <summary>Tests of a group with clerks. An effect stays in the outbox until its delivery succeeds, as in a node.</summary>
public abstract class ClerkTests : IDisposable
{
    private protected ClerkTests() => Bank = NewBank();

    protected Desk Desk { get; } = new();

    private protected Bank Bank { get; private set; }

    private protected FakeNode Node => Bank.Node;

    private protected Effect[] Outbox => [.. Node.Outbox.All];

    public void Dispose()
    {
        Bank.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Replaces the group by a new one.</summary>
    protected void Use(Action<ReplicatedActorsOptions> configure)
    {
        Bank.Dispose();
        Bank = NewBank(configure);
    }

    protected void Use(RetryPolicy policy) => Use(actors => actors.Add<Clerk>().Retry<Clerk>(policy));

    /// <summary>Has another build lead the group.</summary>
    protected void Deploy(Action<ReplicatedActorsOptions> configure)
    {
        using var former = Bank;
        Bank = NewBank(configure);
        Bank.TakeOver(former);
    }

    protected Task TellAsync(string name, ICommand command) => Bank.Actors.Get<Clerk>(name).TellAsync(command);

    protected Task<List<string>> NotesOfAsync(string name) => Bank.Actors.Get<Clerk>(name).AskAsync(new GetNotes());

    /// <summary>Has one clerk send notes to another, and delivers them.</summary>
    protected async Task SendAsync(string from, string to, params string[] texts)
    {
        await TellAsync(from, new Send(to, texts));
        await Bank.DeliverAsync();
    }

    /// <summary>Sets the time to each of these seconds, and runs and delivers what is due.</summary>
    protected async Task AtAsync(params double[] seconds)
    {
        foreach (var second in seconds)
        {
            Bank.At(second);
            await Bank.DeliverAsync();
        }
    }

    protected async Task<IReadOnlyList<FailedMessage>> FailedAsync() => (await Bank.Inspector.Messages.ListAsync()).Messages;

    protected Task<bool> ResendAsync(FailedMessage failed) =>
        Bank.Inspector.Messages.ResendAsync(failed.Kind, failed.Name, failed.Id);

    protected Task<bool> DiscardAsync(FailedMessage failed) =>
        Bank.Inspector.Messages.DiscardAsync(failed.Kind, failed.Name, failed.Id);

    private Bank NewBank(Action<ReplicatedActorsOptions>? configure = null) => new(
        configure ?? (actors => actors.Add<Clerk>()), decides: true, services: new ServiceCollection().AddSingleton(Desk));
}
