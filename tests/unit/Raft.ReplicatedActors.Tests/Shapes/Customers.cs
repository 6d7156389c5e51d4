namespace Raft.ReplicatedActors.Tests.Shapes;

// The actor Customer in the builds of one service.
public enum Plan { Free, Paid, Banned }

public enum ShiftedPlan { Free, Trial, Paid, Banned }

public sealed record Gain(int Points) : ICommand<int>;

public sealed record Show : IQuery<string>;

public sealed record Leave : ICommand;

public sealed record Ignore : ICommand;

public sealed record Note(string Text) : ICommand;

public sealed record Choose(Plan Plan) : ICommand;

[StoredName("Chosen")]
public sealed record Chosen(Plan Plan);

public sealed record Announce(Plan Plan) : ICommand;

public sealed record Advise(Plan Plan) : ICommand;

public sealed record CustomerV1(int Points = 0, Plan Plan = Plan.Free);

[StoredName("Customer")]
public sealed class FirstCustomer : ReplicatedActor<CustomerV1>
{
    public int Handle(Gain gain) => (State = State with { Points = State.Points + gain.Points }).Points;

    public void Handle(Choose choose) => State = State with { Plan = choose.Plan };

    public string Handle(Show show) => $"{State.Points} {State.Plan}";

    public void Handle(Note note) => Handle(new Gain(note.Text.Length));

    public void Handle(Advise advise, ActorContext context) => context.Tell<FirstCustomer>("told", new Choose(advise.Plan));

    public void Handle(Announce announce, ActorContext context)
    {
        context.Tell<FirstCustomer>("told", new Choose(announce.Plan));
        context.Remind("later", TimeSpan.FromMinutes(1), new Choose(announce.Plan));
        context.RemindAt("dated", context.UtcNow.AddMinutes(1), new Choose(announce.Plan));
        context.Publish(new Chosen(announce.Plan));
    }

    public void Handle(Leave erase, ActorContext context) => context.Emit(new Chosen(State.Plan));
}

public sealed record RenamedState(int Credit = 0, Plan Plan = Plan.Free);

[StoredName("Customer")]
public sealed class RenamedCustomer : ReplicatedActor<RenamedState>
{
    public int Handle(Gain gain) => (State = State with { Credit = State.Credit + gain.Points }).Credit;

    public void Handle(Choose choose) => State = State with { Plan = choose.Plan };

    public string Handle(Show show) => $"{State.Credit} {State.Plan}";

    public void Handle(Leave erase, ActorContext context) => context.Delete();

    public void Handle(Ignore ignore, ActorContext context) => State = new RenamedState();
}

public sealed record PlanOnly(Plan Plan = Plan.Free);

[StoredName("Customer")]
public sealed class PointlessCustomer : ReplicatedActor<PlanOnly>
{
    public string Handle(Show show) => $"{State.Plan}";
}

[StoredName("Choose")]
public sealed record ShiftedChoose(ShiftedPlan Plan) : ICommand;

[StoredName("Chosen")]
public sealed record ShiftedChosen(ShiftedPlan Plan);

[StoredName("Customer")]
public sealed class ShiftedCustomer : ReplicatedActor<CustomerV1>
{
    public void Handle(ShiftedChoose choose) => State = State with { Plan = Enum.Parse<Plan>($"{choose.Plan}") };

    public string Handle(Show show) => $"{State.Points} {State.Plan}";
}

/// <summary>It has the member of version 1, in hundredths.</summary>
[StateVersion(2)]
public sealed record CustomerV2(int Points = 0, Plan Plan = Plan.Free)
{
    public static CustomerV2 From(CustomerV1 old) => new(checked(old.Points * 100), old.Plan);

    public static CustomerV1 Back(CustomerV2 now) => new(now.Points / 100, now.Plan);
}

[StoredName("Customer")]
public sealed class SecondCustomer : ReplicatedActor<CustomerV2>
{
    public int Handle(Gain gain) => (State = State with { Points = State.Points + gain.Points }).Points;

    public string Handle(Show show) => $"{State.Points} {State.Plan}";
}

[StateVersion(3)]
public sealed record CustomerV3(string Summary = "");

[StoredName("Customer")]
public sealed class ThirdCustomer : ReplicatedActor<CustomerV3>
{
    public string Handle(Show show) => State.Summary;
}
