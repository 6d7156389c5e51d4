using Akka.Configuration;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Raft.Actors.Remote;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Workflows;
using Raft.Simulation;
using Raft.Simulation.Workloads;
using Xunit;

namespace Raft.Docs.Tests.Samples.DocComments;

/// <summary>Replicated actors.</summary>
internal static class ActorExamples
{
    public sealed record Close : ICommand;

    public sealed record Deposit(decimal Amount) : ICommand<decimal>;
    public sealed record GetBalance : IQuery<decimal>;

    public sealed record AccountState(decimal Balance = 0);

    public sealed class Account : ReplicatedActor<AccountState>
    {
        public decimal Handle(Deposit deposit)
        {
            if (deposit.Amount <= 0) throw new ActorRefusedException("Deposit more than nothing.");
            State = State with { Balance = State.Balance + deposit.Amount };
            return State.Balance;
        }

        public decimal Handle(GetBalance query) => State.Balance;
    }

    public static void Host(WebApplicationBuilder builder, Config journal)
    {
        builder.Services.AddAkka("bank", akka => akka
            .AddHocon(journal, HoconAddMode.Prepend)
            .WithRaftTls("certs")
            .WithReplicatedActors("accounts", actors =>
            {
                actors.Add<Account>();
                actors.Raft = raft =>
                {
                    raft.NodeId = "n1";
                    raft.Members = ["n1=10.0.0.1:4053", "n2=10.0.0.2:4053", "n3=10.0.0.3:4053"];
                };
            }));
        builder.Services.AddReplicatedActors();
    }

    public static async Task InspectAsync(ActorInspector inspector)
    {
        var account = await inspector.FindAsync("Account", "ann");
        var page = await inspector.Messages.ListAsync(new() { Status = FailedMessageStatus.Parked });
        await inspector.Messages.ResendAllAsync(new() { Kind = "Account", Status = FailedMessageStatus.Parked });
    }

    public static async Task ResumeAsync(ActorInspector inspector)
    {
        var page = await inspector.Workflows.ListAsync(new() { Status = WorkflowStatus.Paused });
        await inspector.Workflows.ResumeAllAsync("Checkout");
    }

    public static void Test()
    {
        var failures = Simulate.Actors(actors => actors.Add<Account>())
            .Calls(random => ActorCall.To<Account>($"a{random.Next(5)}", new Deposit(random.Next(-5, 10))))
            .Always(states => states.Of<Account, AccountState>().Values.Any(s => s.Balance < 0) ? "in debt" : null)
            .Run(new SeedRange(1, 100));
        Assert.All(failures, Assert.Fail);
    }
}
