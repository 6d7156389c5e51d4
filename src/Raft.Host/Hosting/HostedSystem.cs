using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging.Abstractions;

namespace Raft.Host.Hosting;

/// <summary>
/// An ActorSystem of Akka.Hosting, without the generic host, which would take the signals and end the process with the system.
/// A process of the program restarts its ActorSystem, or has several.
/// </summary>
/// <param name="name">The name of the ActorSystem.</param>
/// <param name="configure">Adds what runs in it.</param>
internal sealed class HostedSystem(string name, Action<AkkaConfigurationBuilder> configure)
{
    private IServiceProvider? _services;

    /// <summary>Creates the ActorSystem. It listens, but its groups don't run yet. Its end releases all that it has.</summary>
    public ActorSystem Create(Func<AkkaConfigurationBuilder, AkkaConfigurationBuilder> transport)
    {
        _services = new ServiceCollection()
            .AddSingleton(typeof(ILogger<>), typeof(NullLogger<>))
            .AddSingleton<IHostApplicationLifetime, ApplicationLifetime>()
            .AddAkka(name, akka => configure(transport(akka)))
            .BuildServiceProvider();
        return _services.GetRequiredService<ActorSystem>();
    }

    /// <summary>Starts what the builder has added, as the generic host would.</summary>
    public Task StartAsync() =>
        ActivatorUtilities.CreateInstance<AkkaHostedService>(_services!).StartAsync(CancellationToken.None);
}
