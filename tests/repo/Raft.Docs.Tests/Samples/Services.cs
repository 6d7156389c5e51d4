using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Effects;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Docs.Tests.Samples;

internal sealed class Invoices(RaftGroup group, IBilling billing) : LeaderService(group)
{
    protected override async Task ExecuteAsLeaderAsync(Term term, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMinutes(1));
        while (await timer.WaitForNextTickAsync(cancellationToken))
            await billing.SendDueInvoicesAsync(term, cancellationToken);
    }
}

internal sealed class Reports([FromKeyedServices("orders")] RaftGroup group, IBilling billing) : LeaderService(group)
{
    protected override async Task ExecuteAsLeaderAsync(Term term, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMinutes(1));
        while (await timer.WaitForNextTickAsync(cancellationToken)) await billing.SendDueInvoicesAsync(term, cancellationToken);
    }
}

internal sealed class Mail(RaftGroup group, IMailServer server) : EffectService(group)
{
    protected override Task DeliverAsync(Effect effect, CancellationToken cancellationToken) =>
        server.SendAsync(messageId: effect.Id, effect.Payload, cancellationToken);
}

/// <summary>The leader's work and the effects of docs/embed.md.</summary>
internal static class Services
{
    public static void Add(WebApplicationBuilder builder)
    {
        builder.Services.AddHostedService<Invoices>();   // in every process of the group
        builder.Services.AddHostedService<Mail>();   // in every process of the group
    }

    public static void Emit(CommandContext context, string order)
    {
        var mail = JsonSerializer.SerializeToUtf8Bytes(order);
        context.Emit(mail);                                               // at once
        var reminder = context.Emit(mail, delay: TimeSpan.FromDays(3));   // a durable timer, in log time
        context.Withdraw(reminder);                                       // in a later command
    }
}

internal interface IBilling
{
    Task SendDueInvoicesAsync(Term term, CancellationToken cancellationToken);
}

internal interface IMailServer
{
    Task SendAsync(Guid messageId, ReadOnlyMemory<byte> mail, CancellationToken cancellationToken);
}
