using System.Security.Claims;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Simulation;

namespace Raft.Hosting.Tests.Typed;

public sealed class RequestContextTests
{
    public interface IWitness : IActor
    {
        [OneWay]
        Task Note(string how);

        Task PassOn(IWitness other);

        [ReadOnly]
        Task<string> Tenant();

        [ReadOnly]
        Task<string[]> Notes();

        [ForAdmins]
        Task Purge();
    }

    [Fact]
    public void Values_and_the_user_flow_through_calls_messages_and_reminders() => Host().Test(async test =>
    {
        var (a, b) = (test.Actors.Get<IWitness>("a"), test.Actors.Get<IWitness>("b"));
        RequestContext.Set("tenant", "north");
        RequestContext.User = UserOf("ann");

        await a.PassOn(b);
        Assert.Null(RequestContext.Get("added"));
        RequestContext.Clear();
        await test.AdvanceAsync(TimeSpan.FromHours(3));
        await b.Note("alone");

        Assert.Equal(["asked north: north 1 ann", "alone:   "], await b.Notes());
        Assert.Equal(["delay: north 1 ann", "date: north 1 ann"], await a.Notes());
    });

    [Fact]
    public void A_repetition_of_a_command_with_a_key_may_have_another_context() => Host().Test(async test =>
    {
        var once = test.Actors.Get<IWitness>("a").WithIdempotencyKey(new IdempotencyKey("k"));
        foreach (var tenant in "first second".Split(' '))
        {
            RequestContext.Set("tenant", tenant);
            await once.Note("keyed");
        }

        Assert.Equal(["keyed: first  "], await once.Notes());
    });

    [Fact]
    public void A_key_belongs_to_its_first_user_whatever_roles_that_user_has_later() => Host().Test(async test =>
    {
        var once = test.Actors.Get<IWitness>("a").WithIdempotencyKey(new IdempotencyKey("k"));
        RequestContext.User = UserOf("ann");
        await once.Note("keyed");

        foreach (var other in new[] { UserOf("bob"), null })
        {
            RequestContext.User = other;
            var refusal = await Assert.ThrowsAsync<RequestRefusedException>(() => once.Note("keyed"));
            Assert.Contains("by another caller", refusal.Message, StringComparison.Ordinal);
        }

        RequestContext.User = UserOf("ann", "admin");
        await once.Note("keyed");
        Assert.Equal(["keyed:   ann"], await once.Notes());
    });

    [Fact]
    public void The_identifier_tells_users_apart_and_one_with_neither_that_nor_a_name_is_refused() => Host().Test(async test =>
    {
        var once = test.Actors.Get<IWitness>("a").WithIdempotencyKey(new IdempotencyKey("k"));
        Task NoteAs(string id, string name)
        {
            RequestContext.User = new(new ClaimsIdentity([new("sub", id), new(ClaimTypes.Name, name)], "test"));
            return once.Note("keyed");
        }

        var refusal = await Assert.ThrowsAsync<RequestRefusedException>(() => NoteAs("", ""));
        await NoteAs("1", "Ann Lee");
        await NoteAs("1", "Ann Roy");
        await Assert.ThrowsAsync<RequestRefusedException>(() => NoteAs("2", "Ann Lee"));

        Assert.Contains("neither an identifier nor a name", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(["keyed:   Ann Lee"], await once.Notes());
    });

    [Fact]
    public void A_filter_authorizes_by_the_user_and_the_method() =>
        Host().Services(services => services.AddSingleton<IActorFilter, Guard>()).Test(async test =>
        {
            RequestContext.User = UserOf("bob");
            await Assert.ThrowsAsync<ActorRefusedException>(test.Actors.Get<IWitness>("a").Purge);

            RequestContext.User = UserOf("ann", "admin");
            await test.Actors.Get<IWitness>("a").Purge();
        });

    [Fact]
    public void A_filter_of_a_test_waits_in_virtual_time() =>
        Host().Services(services => services.AddSingleton<IActorFilter, Throttle>()).Test(async test =>
        {
            var began = test.UtcNow;

            await test.Actors.Get<IWitness>("a").Purge();

            Assert.Equal(5, (int)(test.UtcNow - began).TotalMinutes);
        });

    [Fact]
    public void What_the_handler_of_a_record_sets_reaches_no_other_one() =>
        Simulate.Actors(actors => actors.Add<Setter>()).Test(async test =>
        {
            Assert.Null(await test.Actors.Get<Setter>("a").AskAsync(new Swap()));
            Assert.Null(await test.Actors.Get<Setter>("a").AskAsync(new Swap()));
        });

    [Fact]
    public void Too_much_is_refused_and_changes_nothing()
    {
        RequestContext.Set("tenant", "north");

        Assert.Throws<ArgumentException>(() => RequestContext.Set("tenant", new string('x', RequestContext.MaxBytes)));
        Assert.Throws<ArgumentException>(
            () => RequestContext.User = UserOf("ann", [.. Enumerable.Range(0, 2000).Select(i => $"{i}")]));

        Assert.Equal(("north", null), (RequestContext.Get("tenant"), RequestContext.User));
    }

    private static ActorSimulation Host() => Simulate.Actors(actors => actors.Add<Witness>());

    private static ClaimsPrincipal UserOf(string name, params string[] roles) =>
        new(new ClaimsIdentity([new("name", name), .. roles.Select(role => new Claim("role", role))], "test", "name", "role"));

    public sealed class Witness : ReplicatedActor<string[]>, IWitness
    {
        public async Task Note(string how)
        {
            var (tenant, added) = (RequestContext.Get("tenant"), RequestContext.Get("added"));
            State = [.. State, $"{how}: {tenant} {added} {RequestContext.User?.Identity?.Name}"];
        }

        public async Task PassOn(IWitness other)
        {
            RequestContext.Set("added", "1");
            await other.Note($"asked {await other.Tenant()}");
            Context.Remind<IWitness>("delay", TimeSpan.FromHours(1), self => self.Note("delay"));
            Context.RemindAt<IWitness>("date", Context.UtcNow.AddHours(2), self => self.Note("date"));
        }

        public async Task<string> Tenant() => RequestContext.Get("tenant") ?? "";

        public async Task<string[]> Notes() => State;

        public async Task Purge() => State = [];
    }

    public sealed record Swap : ICommand<string?>;

    public sealed class Setter : ReplicatedActor<int>
    {
        public string? Handle(Swap swap)
        {
            var seen = RequestContext.Get("secret");
            RequestContext.Set("secret", Context.Name);
            return seen;
        }
    }

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class ForAdminsAttribute : Attribute;

    private sealed class Throttle(TimeProvider time) : IActorFilter
    {
        public async Task OnOutgoingAsync(ActorMessage message, Func<Task> proceed)
        {
            using var timer = new PeriodicTimer(TimeSpan.FromMinutes(1), time);
            for (var end = time.GetUtcNow().AddMinutes(4.5); time.GetUtcNow() < end;) await timer.WaitForNextTickAsync();
            await proceed();
        }
    }

    private sealed class Guard : IActorFilter
    {
        public Task OnIncomingAsync(ActorMessage message, Func<Task> proceed) =>
            message.Method!.IsDefined(typeof(ForAdminsAttribute), inherit: false)
                && RequestContext.User?.IsInRole("admin") != true
                ? throw new ActorRefusedException("Only for admins.")
                : proceed();
    }
}
