using System.CommandLine;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Raft.Actors.Remote.Security;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Programs.Configuration;
using Raft.Programs.Security;

namespace Raft.Host.Commands.Securing;

/// <summary><c>raft cert</c>: creates the CA of a cluster and the certificates of its processes.</summary>
internal sealed class CertCommand(Variables variables)
{
    private const int MaxNodes = 1000;
    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(5);

    private readonly FolderOption _folder = new("--certs", "The folder of the CA and the certificates. Overrides RAFT_CERTS.")
    {
        HelpName = "FOLDER",
        DefaultValueFactory = FolderOption.From(variables, "RAFT_CERTS", "certs"),
        Recursive = true,
    };

    public static Command Create(Variables variables) => new CertCommand(variables).Build();

    private static string Init(CertificateFolder folder)
    {
        if (!folder.Init(DateTimeOffset.UtcNow))
            throw new CommandFailedException($"{folder.Bundle} already exists. To change the CA, run raft cert rotate-ca.");
        folder.InitRootToken();
        return $"Created a CA. Every process needs {folder.Bundle}. Keep {folder.Authority} private.\n"
            + $"{folder.RootToken} contains the first API token. Copy it to the nodes, too.\nNext: raft cert node n1";
    }

    private static string NewRootToken(CertificateFolder folder)
    {
        if (!File.Exists(folder.Trusted)) throw NoAuthority(folder.Bundle);
        folder.ReplaceRootToken();
        return $"{folder.RootToken} contains a new token. Copy it over each old one; no process needs a restart.";
    }

    private static string Rotate(CertificateFolder folder)
    {
        if (!File.Exists(folder.Bundle)) throw NoAuthority(folder.Bundle);
        folder.RotateAuthority(DateTimeOffset.UtcNow);
        return $"Created a new CA. First copy {folder.Bundle} to all processes, then give each a new certificate.\n"
            + "When all have one: raft cert retire-ca";
    }

    private static string Retire(CertificateFolder folder)
    {
        if (!File.Exists(folder.Authority)) throw NoAuthority(folder.Authority);
        folder.RetireAuthorities();
        return $"{folder.Bundle} trusts only the newest CA for connections now. Copy it to all processes.";
    }

    private static string Issue(CertificateFolder folder, PeerName name, int days, string[] hosts)
    {
        if (PeerName.Parse(name.ToString()) != name)
            throw new CommandFailedException(
                $"'{name.Name}' is not a name. Use 1 to 64 letters, digits, dots, dashes and underscores.", ExitCode.BadUsage);
        if (hosts.FirstOrDefault(host => !ApiEnvironment.IsHostName(host) && !IPAddress.TryParse(host, out _)) is { } wrong)
            throw new CommandFailedException($"'{wrong}' is not a host. Use a name or an IP address.", ExitCode.BadUsage);
        if (!File.Exists(folder.Authority)) throw NoAuthority(folder.Authority);
        folder.Issue(name, DateTimeOffset.UtcNow, days, hosts);
        using var issued = X509Certificate2.CreateFromPem(File.ReadAllText(folder.FileOf(name)));
        return $"Created {folder.FileOf(name)} for {name}, valid until {issued.NotAfter:yyyy-MM-dd}. It contains the key.";
    }

    private static CommandFailedException NoAuthority(string file) =>
        new($"{file} does not exist. Name the folder of your CA with --certs, or create one with raft cert init.");

    private Command Build() => new("cert", "Create the certificates with which the processes of a cluster prove who they are.")
    {
        _folder,
        Does(new Command("init", "Create the CA of a cluster."), (folder, _) => Init(folder)),
        Issuing(PeerKind.Node, "a node"),
        Issuing(PeerKind.Gateway, "the gateways"),
        Issuing(PeerKind.Lighthouse, "the lighthouses"),
        Issuing(PeerKind.Client, "a process that may only send commands and queries"),
        Does(new Command("root-token", "Create or replace the token that has all rights."), (folder, _) => NewRootToken(folder)),
        Does(new Command("rotate-ca", "Create a new CA, and trust it alongside the old one."), (folder, _) => Rotate(folder)),
        Does(new Command("retire-ca", "Stop trusting all CAs but the newest."), (folder, _) => Retire(folder)),
        Distributing(),
    };

    private Command Distributing()
    {
        var target = new Argument<string>("FOLDER") { Description = "It gets the folders node, gateway and lighthouse." };
        var nodes = NumberOption.Create("--nodes", "Number of nodes, named n1, n2 and so on.", standard: 3, 1, MaxNodes);
        var watch = new Option<bool>("--watch") { Description = "Keep running, to renew them and to pass on changes of the CA." };
        var command = new Command("distribute", "Write all files that the processes need, without the key of the CA.")
        {
            target, nodes, watch,
        };
        return Does(command, async (folder, parsed, cancellationToken) =>
        {
            var root = parsed.GetRequiredValue(target) is { Length: > 0 } named
                ? named
                : throw new CommandFailedException("FOLDER is empty. Name a folder.", ExitCode.BadUsage);
            var distributor = new CertificateDistributor(
                folder, root, variables.Cluster(), parsed.GetValue(nodes), [.. ApiEnvironment.Read(variables).Hosts]);
            while (!cancellationToken.IsCancellationRequested)
            {
                if (distributor.Update(DateTimeOffset.UtcNow))
                    await parsed.InvocationConfiguration.Output.WriteLineAsync(
                        $"All processes have new certificates in {root}.", CancellationToken.None);
                if (!parsed.GetValue(watch)) return;
                await Task.Delay(WatchInterval, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        });
    }

    private Command Issuing(PeerKind kind, string whose)
    {
        var days = NumberOption.Create(
            "--days", "Number of days for which it is valid.", Certificates.DefaultDays, 1, Certificates.AuthorityDays);
        var command = new Command(PeerName.TextOf(kind), $"Create or renew the certificate of {whose} in RAFT_CLUSTER.") { days };
        var name = kind is PeerKind.Node or PeerKind.Client ? new Argument<string>("NAME") { Description = "Its name." } : null;
        if (name is not null) command.Add(name);
        var hosts = new Option<string[]>("--host") { Description = "A name or IP address for HTTPS, besides localhost." };
        if (kind is PeerKind.Node or PeerKind.Gateway) command.Add(hosts);
        return Does(command, (folder, parsed) => Issue(
            folder,
            new PeerName(variables.Cluster(), kind, name is null ? "" : parsed.GetRequiredValue(name)),
            parsed.GetValue(days),
            parsed.GetValue(hosts) ?? []));
    }

    /// <summary>Gives a command its action, which returns what to print.</summary>
    private Command Does(Command command, Func<CertificateFolder, ParseResult, string> action) =>
        Does(command, (folder, parsed, _) => parsed.InvocationConfiguration.Output.WriteLineAsync(
            action(folder, parsed), CancellationToken.None));

    private Command Does(Command command, Func<CertificateFolder, ParseResult, CancellationToken, Task> action) =>
        command.SetReportingAction(async (parsed, cancellationToken) =>
        {
            var folder = parsed.GetRequiredValue(_folder);
            try
            {
                await action(new CertificateFolder(folder), parsed, cancellationToken);
                return ExitCode.Done;
            }
            catch (Exception e) when (CertificateFolder.IsProblem(e))
            {
                throw new CommandFailedException($"The folder '{folder}' can't be used. {e.Message}");
            }
        });
}
