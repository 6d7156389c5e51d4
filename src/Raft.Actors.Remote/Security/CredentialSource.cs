using System.Security.Authentication;
using Raft.Actors.Configuration;

namespace Raft.Actors.Remote.Security;

/// <summary>
/// Reads the credentials of this process for each handshake, so that new ones need no restart. Thread-safe.
/// </summary>
internal sealed class CredentialSource
{
    /// <summary>A process that issues its own certificate does so again after this time.</summary>
    private static readonly TimeSpan RenewAfter = TimeSpan.FromDays(30);

    private readonly Lock _lock = new();
    private readonly CertificateFolder _folder;
    private readonly bool _issuesOwn;
    private readonly bool _signsLog;
    private readonly string[] _hosts;
    private (string Own, string Bundle) _files;
    private DateTimeOffset _readAt;
    private DateTimeOffset _warnedAt;
    private volatile Credentials? _credentials;
    private string? _problem;

    /// <summary>The file that is being checked, for messages.</summary>
    private string _file;

    /// <param name="folder">The files.</param>
    /// <param name="name">The name of this process.</param>
    /// <param name="issuesOwn">Whether the process issues its own certificate, and creates the CA if there is none.</param>
    /// <param name="signsLog">Whether the process signs a log with its key.</param>
    /// <param name="hosts">The host names for a certificate that it issues.</param>
    /// <param name="names">What its advice calls the settings; null for the defaults.</param>
    /// <exception cref="RaftConfigurationException">The files are missing, or are not those of this process.</exception>
    public CredentialSource(
        CertificateFolder folder, PeerName name, bool issuesOwn, bool signsLog = false, IEnumerable<string>? hosts = null,
        SettingNames? names = null)
    {
        (_folder, Name, _issuesOwn, _signsLog, _hosts) = (folder, name, issuesOwn, signsLog, [.. hosts ?? []]);
        _file = OwnFile;
        try
        {
            if (issuesOwn) folder.Init(DateTimeOffset.UtcNow);
            Read();
        }
        catch (Exception e) when (IsProblem(e))
        {
            var advice = issuesOwn || _file != folder.FileOf(name)
                ? ""
                : $" Create it with '{name.CommandOf(names ?? SettingNames.Default)}', and copy it there together with ca.pem.";
            throw new RaftConfigurationException($"{_file} can't be used. {e.Message}{advice}", e);
        }
    }

    /// <summary>The name of this process.</summary>
    public PeerName Name { get; }

    /// <summary>Logs that the files are wrong, or that the certificate expires soon.</summary>
    public Action<string> Warn { get; init; } = _ => { };

    /// <summary>What the files had at the last handshake or check of a connection.</summary>
    public Credentials Recent => _credentials!;

    private string OwnFile => _issuesOwn ? _folder.Authority : _folder.SourceOf(Name);

    /// <summary>Returns what the files have now. While they are wrong, as in the middle of a copy, the last ones count.</summary>
    public Credentials Current()
    {
        lock (_lock)
        {
            try
            {
                Read();
                _problem = null;
            }
            catch (Exception e) when (IsProblem(e))
            {
                if (_problem != e.Message)
                    Warn($"{_file} can't be used, so the previous certificate and CAs stay in use. {e.Message}");
                _problem = e.Message;
            }

            WarnOfExpiry(DateTimeOffset.UtcNow);
            return _credentials!;
        }
    }

    private static bool IsProblem(Exception e) => e is AuthenticationException || CertificateFolder.IsProblem(e);

    private void Read()
    {
        var now = DateTimeOffset.UtcNow;
        _file = OwnFile;
        var text = _issuesOwn ? File.ReadAllText(_file) : _folder.ReadOwn(Name);
        _file = _folder.Trusted;
        var files = (Own: text, Bundle: PemFile.Read(_file));
        if (files == _files && now - _readAt < RenewAfter) return;
        var authorities = new Authorities(Name.Cluster, files.Bundle);
        _file = OwnFile;
        var own = _issuesOwn ? Certificates.Issue(text, Name, now, hosts: _hosts) : text;
        var credentials = new Credentials(Name, own, authorities);
        if (_signsLog && authorities.SignerOf(credentials.Own.TargetCertificate, out _) is null)
            throw new AuthenticationException("Signatures carry no intermediate CA, so for a signed log add it to ca.pem.");
        (_credentials, _files, _readAt, _warnedAt) = (credentials, files, now, default);
    }

    private void WarnOfExpiry(DateTimeOffset now)
    {
        if (now - _warnedAt < TimeSpan.FromDays(1) || _credentials!.ExpiryWarning(now) is not { } warning) return;
        _warnedAt = now;
        Warn(warning);
    }
}
