using Google.Protobuf;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests;

/// <summary>Nodes of two versions must never apply the same command with different results.</summary>
public sealed class VersionTests
{
    private static readonly Action<ReplicatedActorsOptions> Second = options =>
    {
        options.Version = 2;
        options.Add<Savings>();
    };

    [Fact]
    public async Task A_new_kind_of_actor_is_refused_until_the_version_is_raised()
    {
        using var bank = new Bank();
        await bank["ann"].AskAsync(new Deposit(5));
        using var newer = new Bank(Second);
        newer.Machine.RestoreFrom(bank);

        var refused = await Assert.ThrowsAsync<ActorRefusedException>(
            () => newer.Actors.Get<Savings>("ann").TellAsync(new Save()));
        Assert.Contains("raise the version", refused.Message, StringComparison.Ordinal);
        await newer.Actors.RaiseVersionAsync();
        await newer.Actors.Get<Savings>("ann").TellAsync(new Save());
    }

    /// <summary>Otherwise the first command of an upgraded process would stop the nodes that are not upgraded yet.</summary>
    [Fact]
    public async Task A_group_without_actors_has_the_version_of_the_program_that_started_it()
    {
        using var bank = new Bank();
        await bank.StartAsync();
        using var newer = new Bank(Second);
        newer.Machine.RestoreFrom(bank);
        await newer.StartAsync();
        await newer["ann"].AskAsync(new Deposit(5));
        Assert.Equal(1, newer.Machine.Version);
    }

    /// <summary>The version is raised in one group after the other. Meanwhile no message may get lost.</summary>
    [Fact]
    public async Task The_message_of_an_actor_brings_its_version_to_the_group_of_the_receiver()
    {
        using var sender = new Bank(Second);
        using var receiver = new Bank();
        await receiver["ann"].AskAsync(new Deposit(5));
        using var upgraded = new Bank(Second);
        upgraded.Machine.RestoreFrom(receiver);
        Assert.Equal(1, upgraded.Machine.Version);

        await sender.Actors.Get<Savings>("ann").TellAsync(new Share("bob"));
        await sender.DeliverAsync(to: upgraded);

        Assert.Equal(2, upgraded.Machine.Version);
        Assert.Empty(upgraded.Lost);
        Assert.Contains("Savings/bob", upgraded.Machine.Actors.Select(actor => actor.Key));
    }

    /// <summary>A later version of the program may have no handler for a message that is still on its way.</summary>
    [Fact]
    public async Task A_message_that_nobody_handles_comes_back_to_its_sender_or_is_logged()
    {
        using var bank = new Bank();
        var deposit = new Call { Kind = "Account", Name = "ann", Type = "Deposit" };
        deposit.Message = ByteString.CopyFromUtf8("{\"Amount\":5}");
        var gone = new Call { Kind = "Account", Name = "ann", Type = "Gone" };
        await bank.ProposeAsync(Gone(ifRefused: deposit), CancellationToken.None);
        await bank.ProposeAsync(Gone(ifRefused: gone), CancellationToken.None);
        await bank.DeliverAsync();
        Assert.Equal(5, await bank.BalanceOfAsync("ann"));
        Assert.StartsWith("Gone: Account does not handle Gone", Assert.Single(bank.Lost), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_older_program_stops_at_a_newer_version_instead_of_reaching_another_state()
    {
        using var newer = new Bank(Second);
        await newer["ann"].AskAsync(new Deposit(5));
        using var older = new Bank();
        var stopped = Assert.Throws<InvalidOperationException>(() => older.Machine.RestoreFrom(newer));
        Assert.Equal(
            "the actors have version 2, and this program has version 1; start the newer program", stopped.Message);
    }

    [Fact]
    public async Task Another_number_of_groups_is_refused_because_it_would_look_for_actors_elsewhere()
    {
        using var bank = new Bank();
        await bank["ann"].AskAsync(new Deposit(5));
        using var other = new Bank(options => options.Groups = 2);
        other.Machine.RestoreFrom(bank);
        var refused = await Assert.ThrowsAsync<ActorRefusedException>(() => other["ann"].AskAsync(new Deposit(5)));
        await Assert.ThrowsAsync<ActorRefusedException>(other.StartAsync);
        Assert.Contains("set Groups to 1", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_process_with_another_number_of_groups_answers_no_query_and_delivers_no_message()
    {
        using var bank = new Bank();
        await bank["ann"].TellAsync(new Remember("interest", TimeSpan.Zero, 3));
        using var other = new Bank(options => options.Groups = 2);
        other.Machine.RestoreFrom(bank);

        await Assert.ThrowsAsync<ActorRefusedException>(() => bank.DeliverAsync(to: other));
        await Assert.ThrowsAsync<ActorRefusedException>(() => other.BalanceOfAsync("ann"));
    }

    private static byte[] Gone(Call ifRefused) => new ActorCommand
    {
        Groups = 1,
        Version = 1,
        Call = new Call { Kind = "Account", Name = "bob", Type = "Gone", IfRefused = ifRefused },
    }.ToByteArray();

    public sealed record Save : ICommand;

    public sealed record Share(string With) : ICommand;

    [Since(2)]
    public sealed class Savings : ReplicatedActor<AccountState>
    {
        public void Handle(Save save) => State.Balance++;

        public void Handle(Share share, ActorContext context) => context.Tell<Savings>(share.With, new Save());
    }
}
