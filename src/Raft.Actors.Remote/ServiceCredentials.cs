using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Remote.Addresses;
using Raft.Actors.Remote.Security;
using Raft.Actors.Remote.Tcp;

namespace Raft.Actors.Remote;

/// <summary>Finds out from the configuration of a service which certificate it needs, and reads that.</summary>
/// <param name="folder">The folder of <c>WithRaftTls</c>.</param>
/// <param name="options">Its options.</param>
internal sealed class ServiceCredentials(string folder, RaftTlsOptions options)
{
    /// <summary>Returns the credentials; null if the process may run without TLS.</summary>
    /// <exception cref="RaftConfigurationException">The files or the configuration can't be used.</exception>
    public CredentialSource? Open(ActorSystem system)
    {
        var names = SettingNames.Of(system);
        try
        {
            return Open(system, names);
        }
        catch (RaftConfigurationException e)
        {
            throw new RaftConfigurationException($"{names.Tls}: {e.Message}", e);
        }
    }

    private CredentialSource? Open(ActorSystem system, SettingNames names)
    {
        var config = system.Settings.Config;
        RequireOwnTransport(config);
        if (!options.HasTls13)
            return options is { CreateCertificates: true, SignLog: false } && IsOnLoopback(config)
                ? null
                : throw Refusal(".NET lacks TLS 1.3 on this system. Use Linux, a container, Windows 11 or Windows Server 2022.");
        var (files, name) = (new CertificateFolder(folder), NameOf(system));
        return new CredentialSource(files, name, options.CreateCertificates, options.SignLog, names: names)
        {
            Warn = text => Logging.GetLogger(system, typeof(TcpTransport)).Warning("{Warning}", text),
        };
    }

    private static RaftConfigurationException Refusal(string why) => new(why);

    /// <summary>Any other transport would accept messages from anybody.</summary>
    private static void RequireOwnTransport(Config config)
    {
        if (!TcpSettings.NamesOwnTransport(config))
            throw Refusal($"{TcpSettings.Section}.transport-class names another transport. Remove the setting.");
        if (config.GetBoolean($"{TcpSettings.Section}.enable-ssl"))
            throw Refusal($"{TcpSettings.Section}.enable-ssl is on, but this transport does not read it. Turn it off.");
        if (config.GetStringList("akka.remote.enabled-transports", []).Any(transport => transport != TcpSettings.Section))
            throw Refusal($"akka.remote.enabled-transports may name only {TcpSettings.Section}. Remove the others.");
    }

    private static bool IsOnLoopback(Config config) =>
        config.GetString($"{TcpSettings.Section}.hostname") is { } host && new HostPort(host, Port: 0).IsLoopback;

    private PeerName NameOf(ActorSystem system)
    {
        const string Key = "raft.node-id";
        var config = system.Settings.Config.WithFallback(RaftConfig.Reference);
        var groups = system.Settings.Setup.Get<RaftSetup>() is { HasValue: true } setup ? setup.Value.Groups : [];
        var ids = groups.Select(group => RaftConfig.ForGroup(config, group.Id)).DefaultIfEmpty(config)
            .Select(settings => settings.GetString(Key) ?? "").Distinct().ToArray();
        var name = ids switch
        {
            [""] when groups.Count == 0 => options.ClientName is { } client
                ? new PeerName(system.Name, PeerKind.Client, client)
                : new PeerName(system.Name, PeerKind.Gateway),
            _ when options.ClientName is not null => throw Refusal("This process is a node, not a client. Remove ClientName."),
            _ when ids.Contains("") => throw Refusal($"A group has no node id. Set options.NodeId, or {Key}."),
            [var id] => new PeerName(system.Name, PeerKind.Node, id),
            _ => throw Refusal($"The groups have the node ids {string.Join(" and ", ids)}, but a process has one. Use the same."),
        };
        return name.Problem is { } problem ? throw Refusal(problem) : name;
    }
}
