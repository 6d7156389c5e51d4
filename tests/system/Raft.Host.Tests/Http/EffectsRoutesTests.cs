using System.Buffers;
using System.Net;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary>An operator lists and drops the effects that a service can't deliver.</summary>
public sealed class EffectsRoutesTests(SharedNode shared) : IClassFixture<SharedNode>
{
    private const string Unknown = "00000000-0000-0000-0000-000000000001";

    [Fact]
    public async Task A_failed_effect_of_any_group_is_listed_and_dropped()
    {
        await using var app = Service();
        await app.StartAsync();
        Task<CommandRun> RunAsync(params string[] args) =>
            CommandLine.RunAsync([], ["effects", .. args, "--node", $"{app.Urls.Single()}/raft"]);
        var groups = app.Services.GetRequiredService<RaftGroups>();
        var mail = groups.GetGroup("mail");
        _ = mail.DeliverEffectsAsync((_, _) => throw new InvalidOperationException("Nobody reads mail."), default);
        await groups.GetClient("mail").ProposeAsync("secret"u8.ToArray());
        await groups.GetClient("orders").ProposeAsync("secret"u8.ToArray());
        var failed = await Eventually.GetAsync(() => mail.GetFailedEffectsAsync(TimeSpan.FromSeconds(30)), all => all.Count > 0);
        var id = $"{failed[0].Effect.Id}";

        var listed = (await RunAsync("--group", "mail")).EndedWith(ExitCode.Done).Output;
        var ofOrders = (await RunAsync()).EndedWith(ExitCode.Done).Output;
        var ofNoGroup = (await RunAsync("--group", "post")).EndedWith(ExitCode.Failed).Error;
        (await RunAsync("drop", id, "--group", "mail")).EndedWith(ExitCode.Done);
        var again = (await RunAsync("drop", id, "--group", "mail")).EndedWith(ExitCode.Failed).Error;

        Assert.Matches($@"{id}\s+\d+\s+6\s+Nobody reads mail\.", listed);
        Assert.Equal("n1 has no failed effects of group orders.", ofOrders.Trim());
        Assert.Contains("There is no Raft group post", ofNoGroup, StringComparison.Ordinal);
        Assert.Contains($"Group mail has no failed effect {id}", again, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Dropping_needs_AllowChanges_and_a_valid_id()
    {
        await shared.Node.PutAsync("/api/kv/led", "x");
        await using var service = await TestService.StartAsync(shared.Node, app =>
        {
            app.MapOpenRaft("/view");
            app.MapOpenRaft("/ops", options => options.AllowChanges = true);
        });

        using var unmapped = await service.Http.DeleteAsync($"/view/api/effects/{Unknown}");
        using var invalid = await service.Http.DeleteAsync("/ops/api/effects/17");

        Assert.Equal(0, (await service.GetJsonAsync("/view/api/effects")).GetProperty("effects").GetArrayLength());
        Assert.Equal((HttpStatusCode.NotFound, ""), (unmapped.StatusCode, await unmapped.Content.ReadAsStringAsync()));
        Assert.StartsWith("'17' is not the id of an effect", await Problems.DetailOf(invalid, 400), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_process_that_does_not_lead_names_the_one_to_ask()
    {
        await shared.Node.PutAsync("/api/kv/led", "x");
        var group = shared.Node.Group;
        var gateway = new RaftGateway(group.Inspection.System, new(group.Settings.Members));
        await using var service = await TestService.StartAsync(
            shared.Node,
            app => app.MapOpenRaft(configure: options => options.AllowChanges = true),
            services => services.AddSingleton<IRaftGroup>(gateway));

        using var listed = await service.Http.GetAsync("/raft/api/effects");
        using var dropped = await service.Http.DeleteAsync($"/raft/api/effects/{Unknown}");

        Assert.Contains("Ask the process of n1", await Problems.DetailOf(listed, 409), StringComparison.Ordinal);
        Assert.Contains("Ask the process of n1", await Problems.DetailOf(dropped, 409), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_raft_program_says_that_it_has_no_effects()
    {
        var run = await CommandLine.RunAsync(shared.Node, "effects");

        Assert.Contains("this node has no effects", run.EndedWith(ExitCode.Failed).Error, StringComparison.Ordinal);
    }

    private static WebApplication Service()
    {
        var port = RaftProcess.FreePorts(1);
        void OneNode(RaftOptions raft) =>
            (raft.NodeId, raft.Members, raft.AllowInMemoryJournal) = ("n1", [$"n1=127.0.0.1:{port}"], true);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddRaftGroups();
        builder.Services.AddAkka("app", akka => akka
            .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Append)
            .AddHocon("raft { check-quorum = off, client.request-timeout = 60s }", HoconAddMode.Append)
            .WithRaft<Emitting>("orders", OneNode)
            .WithRaft<Emitting>("mail", OneNode));
        var app = builder.Build();
        app.MapOpenRaft(configure: options => (options.Group, options.AllowChanges) = ("orders", true));
        return app;
    }

    /// <summary>Emits each command as an effect.</summary>
    private sealed class Emitting : IStateMachine
    {
        public ReadOnlyMemory<byte> Apply(LogEntry entry) => throw new NotSupportedException();

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) =>
            context.Emit(command).ToByteArray();

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => query;

        public void TakeSnapshot(IBufferWriter<byte> snapshot)
        {
        }

        public void Restore(ReadOnlySequence<byte> snapshot)
        {
        }
    }
}
