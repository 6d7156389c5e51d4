using Raft.Actors.Configuration;
using Raft.Actors.Remote.Security;
using Raft.Actors.Remote.Tcp;
using Raft.Programs.Addresses;
using Raft.Programs.Configuration;
using Raft.Programs.Logging;

namespace Raft.Programs.Security;

/// <summary>How a process protects its connections to the others. By default it has no TLS, and only loopback.</summary>
internal sealed record PeerSecurity
{
    /// <summary>The folder of the certificates; null for no TLS.</summary>
    public string? Folder { get; init; }

    /// <summary>Whether the process issues its own certificate, and creates the CA if there is none.</summary>
    public bool IssuesOwn { get; init; }

    /// <summary>Whether a node signs its log with its key, and requires the others to do so.</summary>
    public bool SignsLog { get; init; }

    /// <summary>The host names for a certificate that it issues.</summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];

    /// <summary>Whether the process may listen on a network without TLS.</summary>
    public bool AllowsInsecure { get; init; }

    /// <summary>Whether strangers can reach the process in another way, such as by its API.</summary>
    public bool IsExposedElsewhere { get; init; }

    /// <summary>Reads <c>RAFT_CERTS</c>, <c>RAFT_CERTS_AUTO</c>, <c>RAFT_SIGN_LOG</c> and <c>RAFT_INSECURE</c>.</summary>
    /// <exception cref="BadVariableException">A value is invalid, or the values contradict each other.</exception>
    public static PeerSecurity Read(Variables variables) => new PeerSecurity
    {
        Folder = variables.Path("RAFT_CERTS"),
        IssuesOwn = variables.Flag("RAFT_CERTS_AUTO") ?? false,
        SignsLog = variables.Flag("RAFT_SIGN_LOG") ?? false,
        AllowsInsecure = variables.Flag("RAFT_INSECURE") ?? false,
    }.Checked();

    /// <summary>TLS for the processes that share a folder, without any preparation.</summary>
    public static PeerSecurity Automatic(string folder) => new() { Folder = folder, IssuesOwn = true };

    /// <summary>Returns what operators must know if strangers can reach the process; otherwise null.</summary>
    public string? Warning(OwnAddress address) => Folder is null && !address.Listening.IsLoopback
        ? $"RAFT_INSECURE is set: whoever reaches {address.Listening} can read and change all data, and act as any node."
        : null;

    /// <summary>Returns why the process can't connect to others on this system; otherwise null. Alone, it works.</summary>
    /// <param name="hasTls13">Whether .NET has TLS 1.3 here.</param>
    public string? PlatformWarning(bool hasTls13) => Folder is not null && !hasTls13
        ? "With RAFT_CERTS, processes connect to each other by TLS 1.3, which .NET lacks on this system, so this one will reach "
            + "no other. Run it on Linux, in a container, or on Windows 11 or Server 2022."
        : null;

    /// <summary>Returns the credentials of a process that is about to listen; null if it has no TLS.</summary>
    /// <exception cref="BadVariableException">They can't be used, or the address needs some.</exception>
    public CredentialSource? Open(PeerName name, OwnAddress address)
    {
        if (PlatformWarning(Wire.HasTls13) is { } lack) ProgramLog.Warn(lack);
        if (Folder is not null) return CredentialsOf(name);
        var secure = $"Run 'raft cert init' and '{name.CommandOf(VariableNames.All)}', and set RAFT_CERTS to their folder";
        if (!AllowsInsecure && RemotePort.WhyRefused(address.Listening.Host, secure, "RAFT_INSECURE=1") is { } why)
            throw new BadVariableException(why);
        if (Warning(address) is { } warning) ProgramLog.Warn(warning);
        return null;
    }

    /// <summary>Returns the setup of the transport of a process that is about to listen.</summary>
    /// <exception cref="BadVariableException">The credentials can't be used, or the address needs some.</exception>
    public TransportSetup SetupOf(PeerName name, OwnAddress address)
    {
        var credentials = Open(name, address);
        return new TransportSetup(_ => credentials)
        {
            SignsLog = SignsLog,
            IsExposed = IsExposedElsewhere || Warning(address) is not null,
        };
    }

    /// <summary>Returns the credentials of a process that has a <see cref="Folder"/>.</summary>
    /// <exception cref="BadVariableException">They can't be used.</exception>
    public CredentialSource CredentialsOf(PeerName name)
    {
        var folder = new CertificateFolder(Folder!);
        try
        {
            var source = new CredentialSource(folder, name, IssuesOwn, SignsLog, Hosts) { Warn = ProgramLog.Warn };
            if (IssuesOwn) folder.InitRootToken();
            return source;
        }
        catch (Exception e) when (e is RaftConfigurationException || CertificateFolder.IsProblem(e))
        {
            throw new BadVariableException($"RAFT_CERTS: {e.Message}", e);
        }
    }

    private PeerSecurity Checked() => this is { Folder: null, IssuesOwn: true }
        ? throw new BadVariableException("RAFT_CERTS_AUTO needs RAFT_CERTS. Name a folder that all processes share.")
        : this is { Folder: null, SignsLog: true }
            ? throw new BadVariableException("RAFT_SIGN_LOG needs RAFT_CERTS. Create its files with raft cert.")
        : this;
}
