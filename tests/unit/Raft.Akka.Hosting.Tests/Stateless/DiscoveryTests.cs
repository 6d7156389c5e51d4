using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.Loader;
using Raft.Hosting.Tests.Hosts;
using Raft.Simulation;

namespace Raft.Hosting.Tests.Stateless;

/// <summary>Nobody adds the workers of an application and of its references, just as nobody adds its actors.</summary>
public sealed class DiscoveryTests : IDisposable
{
    private readonly TempFolder _root = new();
    private readonly string _node = $"n1=127.0.0.1:{RaftProcess.FreePorts(1)}";

    public interface IUsher : IActor
    {
        Task<int> Admit(int guests);
    }

    public interface IHall : IActor
    {
        Task<int> Enter(int guests);
    }

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void AddFrom_finds_a_worker_where_it_finds_an_actor(bool isReferenced)
    {
        var application = isReferenced ? Referencing(Library()) : Library();

        Simulate.Actors(actors => actors.AddFrom(application))
            .Test(async test => Assert.Equal(3, await test.Actors.Get<IUsher>("a").Admit(3)));
    }

    [Fact]
    public async Task UseRaft_finds_a_worker_in_a_node_and_in_a_client()
    {
        var application = Referencing(Library());
        await using var node = await StartAsync(application, "NodeId=n1", $"Members={_node}");
        await using var client = await StartAsync(application, $"Contacts={_node}");

        Assert.Equal(3, await node.Actors.Get<IUsher>("a").Admit(3));
        Assert.Equal(7, await client.Actors.Get<IUsher>("a").Admit(4));
    }

    /// <summary>
    /// The actors of all tests can't share a service. So this assembly has only what the source generator has listed of this
    /// test's classes.
    /// </summary>
    private static Assembly Library() => AssemblyWith(
        from listed in typeof(DiscoveryTests).Assembly.GetCustomAttributes<ActorClassAttribute>()
        where listed.Actor.DeclaringType == typeof(DiscoveryTests)
        select Attribute<ActorClassAttribute>(listed.Actor, listed.Synchronous.ToArray()));

    private static Assembly Referencing(Assembly library) =>
        AssemblyWith([Attribute<ActorAssemblyAttribute>(library.GetName().Name!)]);

    private static CustomAttributeBuilder Attribute<T>(params object[] arguments) =>
        new(typeof(T).GetConstructors().Single(), arguments);

    private static Assembly AssemblyWith(IEnumerable<CustomAttributeBuilder> attributes)
    {
        var name = $"Theatre{Guid.NewGuid():N}";
        var assembly = new PersistedAssemblyBuilder(new AssemblyName(name), typeof(object).Assembly, attributes);
        assembly.DefineDynamicModule(name);
        using var image = new MemoryStream();
        assembly.Save(image);
        image.Position = 0;
        return AssemblyLoadContext.Default.LoadFromStream(image);
    }

    private Task<Service> StartAsync(Assembly application, params string[] settings)
    {
        var builder = Service.Builder(_root, "Production", settings);
        builder.Environment.ApplicationName = application.GetName().Name!;
        return Service.StartAsync(builder.UseRaft().Build());
    }

    public sealed class Usher : StatelessWorker, IUsher
    {
        public Task<int> Admit(int guests) => Actors.Get<IHall>("main").Enter(guests);
    }

    public sealed class Hall : ReplicatedActor<int>, IHall
    {
        public Task<int> Enter(int guests) => Task.FromResult(State += guests);
    }
}
