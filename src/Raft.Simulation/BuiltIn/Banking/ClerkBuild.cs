using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Raft.Simulation.Handlers;
using Raft.Simulation.News;

namespace Raft.Simulation.Banking;

/// <summary>A build of the bank. The builds differ in the class of their clerks.</summary>
internal abstract class ClerkBuild
{
    /// <summary>Short, so that a run sees all attempts.</summary>
    public static RetryPolicy Policy { get; } = new() { MaxAttempts = 3, FirstDelay = TimeSpan.FromMilliseconds(100) };

    public static ClerkBuild First { get; } = new With<FirstClerk>(actors => actors);

    public static ClerkBuild Second { get; } =
        new With<Clerk>(actors => actors.Migrate<FirstLedger, SecondLedger>(SecondLedger.From, SecondLedger.Back));

    public static ClerkBuild Faulty { get; } = new With<FaultyClerk>(actors => actors);

    /// <summary>All runs share them.</summary>
    public abstract ActorCatalogs Catalogs { get; }

    public abstract ReplicatedActorsOptions NewOptions();

    /// <summary>Sends mail from an account, which gets it back if it is refused or discarded.</summary>
    public abstract void Send(ActorContext context, string clerk, Mail mail);

    private sealed class With<TClerk> : ClerkBuild
        where TClerk : ReplicatedActor
    {
        private readonly Func<ReplicatedActorsOptions, ReplicatedActorsOptions> _migrate;

        public With(Func<ReplicatedActorsOptions, ReplicatedActorsOptions> migrate)
        {
            _migrate = migrate;
            Catalogs = new ActorCatalogs(NewOptions());
        }

        public override ActorCatalogs Catalogs { get; }

        /// <summary>Cards keep the behaviour of earlier releases, by which a failure ends a firing.</summary>
        public override ReplicatedActorsOptions NewOptions() =>
            _migrate(Press.AddTo(new() { HandlerTimeout = Account.TimeLimit }))
            .Add<Account>().PlaceBy<Account>(Account.BranchOf)
            .Add<Journal>()
            .Add<Card>().PlaceBy<Card>(Account.BranchOf).Retry<Card>(RetryPolicy.Never)
            .Add<TClerk>().Retry<TClerk>(Policy);

        public override void Send(ActorContext context, string clerk, Mail mail)
        {
            ICommand message = mail.Kind switch
            {
                MailKind.Contract => new Contract(mail),
                MailKind.Parcel when this == Second => new Parcel(mail),
                _ => Letter.Of(mail),
            };
            context.Tell<TClerk>(clerk, message, ifRefused: mail.StaysIfRefused() ? null : new ReturnMail(mail));
            (message as Letter)?.Pages.Clear();
        }
    }
}
