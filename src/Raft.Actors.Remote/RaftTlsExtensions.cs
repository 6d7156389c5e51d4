using Akka.Configuration;
using Akka.Event;
using Akka.Hosting;
using Raft.Actors.Configuration;
using Raft.Actors.Links;
using Raft.Actors.Remote.Tcp;
using Raft.Actors.Serialization;

namespace Raft.Actors.Remote;

/// <summary>Gives a service the transport of the <c>raft</c> program.</summary>
public static class RaftTlsExtensions
{
    /// <summary><c>remote.conf</c>: the settings that the application may override.</summary>
    internal static Config Defaults { get; } =
        ConfigurationFactory.FromResource("Raft.Actors.Remote.remote.conf", typeof(RaftTlsExtensions).Assembly);

    /// <summary>
    /// Connects the ActorSystem to other processes by mutual TLS 1.3. Each node proves its name, so none can vote or acknowledge
    /// as another, and Raft's actors get only the messages that their senders may send. New certificates need no restart. The
    /// method also sets a scheduler and dispatchers that wake fewer threads, unless the application has its own.
    /// </summary>
    /// <remarks>
    /// Call it in all processes, before or after the other methods. A process with a group needs the certificate
    /// <c>raft://SYSTEM/node/ID</c>, where SYSTEM is the name of the ActorSystem; any other needs <c>raft://SYSTEM/gateway/</c>,
    /// unless it has a <see cref="RaftTlsOptions.ClientName"/>. If the files or the settings can't be used, the host's start
    /// throws a <see cref="RaftConfigurationException"/> before Akka.Remote listens.
    /// </remarks>
    /// <example>
    /// <code>akka.WithRaftTls("/etc/shop/certs").WithRaft&lt;Orders&gt;("orders");</code>
    /// </example>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="folder">
    /// A folder with <c>ca.pem</c> and the process's file from <c>raft cert</c> or <c>Raft:IssueTo</c>, or with
    /// cert-manager's <c>ca.crt</c>, <c>tls.crt</c> and <c>tls.key</c>.
    /// </param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <exception cref="ArgumentException"><paramref name="folder"/> is empty.</exception>
    /// <exception cref="RaftConfigurationException">The method was called before.</exception>
    public static AkkaConfigurationBuilder WithRaftTls(
        this AkkaConfigurationBuilder builder, string folder, Action<RaftTlsOptions>? configure = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(folder);
        if (builder.Setups.OfType<TransportSetup>().Any())
            throw new RaftConfigurationException("WithRaftTls is called twice; call it once.");
        var options = new RaftTlsOptions();
        configure?.Invoke(options);
        var setup = new TransportSetup(new ServiceCredentials(Path.GetFullPath(folder), options).Open)
        {
            SignsLog = options.SignLog,
            AcceptsOtherMessages = options.AcceptOtherMessages,
        };
        return builder.WithTransport(setup);
    }

    /// <summary>Like <see cref="WithRaftTls"/>, for a program that has read its credentials before it starts anything.</summary>
    internal static AkkaConfigurationBuilder WithTransport(this AkkaConfigurationBuilder builder, TransportSetup setup) =>
        builder
            .AddSetup(setup)
            .AddSetup(new CheckedPort())
            .WithDispatcher(RaftDispatchers.Nodes)
            .WithDispatcher(RaftDispatchers.StateMachines)
            .AddHocon(Defaults, HoconAddMode.Append)
            .AddHocon(RaftConfig.Serialization, HoconAddMode.Append)
            .AddHocon(RaftConfig.Hosting, HoconAddMode.Append)
            .OpenBeforeListening(setup)
            .StartActors((system, _) =>
            {
                // An offline node starts no transport, but needs the keys.
                if (PeerProofs.Of(system).Transport is null) ProvingTransport.AddTo(system);
                if (setup.CredentialsOf(system) is null)
                    system.Log.Warning(".NET lacks TLS 1.3 on this system, so this process runs without TLS, on loopback.");
            });

    /// <summary>
    /// A serializer's factory is the only code that Akka.Hosting runs with the complete configuration before Akka.Remote starts.
    /// Akka.Remote would wrap an exception of the transport in several others.
    /// </summary>
    private static AkkaConfigurationBuilder OpenBeforeListening(this AkkaConfigurationBuilder builder, TransportSetup setup) =>
        builder.WithCustomSerializer("raft", [], system =>
        {
            _ = setup.CredentialsOf(system);
            return new RaftSerializer(system);
        });

    /// <summary>An earlier <c>WithRaft</c> has added the library's default, which would override that of this package.</summary>
    private static AkkaConfigurationBuilder WithDispatcher(this AkkaConfigurationBuilder builder, string key) =>
        builder.Configuration.GetOrElse(Config.Empty).GetString(key) == RaftConfig.Reference.GetString(key)
            ? builder.AddHocon($"{key} = {HoconText.Quoted(Defaults.GetString(key))}", HoconAddMode.Prepend)
            : builder;
}
