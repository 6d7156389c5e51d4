using System.Security.Cryptography;
using System.Text;
using Raft.Actors.Storage;

namespace Raft.Actors.Remote.Security;

/// <summary>
/// The folder of <c>raft cert</c>. A certificate and its key are one file, which is replaced at once, so a handshake never reads
/// a new certificate with an old key. The methods throw the exceptions of <see cref="IsProblem"/>.
/// </summary>
/// <param name="path">The folder.</param>
internal sealed class CertificateFolder(string path)
{
    /// <summary>The mode of a file with a secret.</summary>
    public const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private const UnixFileMode Public = Private | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    private static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The file with the CAs that are trusted. Every process needs it.</summary>
    public string Bundle => PathOf("ca.pem");

    /// <summary>The file with the CA that issues certificates, and its key.</summary>
    public string Authority => PathOf("ca-key.pem");

    /// <summary>The file with a token that has all rights, at each process that has the file.</summary>
    public string RootToken => PathOf("root-token");

    /// <summary>Whether an exception says that a file can't be read or written, or has something else in it.</summary>
    public static bool IsProblem(Exception e) =>
        e is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException;

    /// <summary>The file with the certificate and key of a process.</summary>
    public string FileOf(PeerName name) => PathOf(name.FileName);

    /// <summary>The file from which the trusted CAs are read: <see cref="Bundle"/>, or else that of cert-manager.</summary>
    public string Trusted => Either(Bundle, PathOf("ca.crt"));

    /// <summary>The file with the certificate that a process uses: <see cref="FileOf"/>, or else that of cert-manager.</summary>
    public string SourceOf(PeerName name) => Either(FileOf(name), PathOf("tls.crt"));

    /// <summary>Reads the certificate of a process, its intermediate CAs and its key, as PEM.</summary>
    public string ReadOwn(PeerName name) => SourceOf(name) is var file && file == FileOf(name)
        ? PemFile.Read(file)
        : $"{PemFile.Read(file)}\n{PemFile.Read(PathOf("tls.key"))}";

    /// <summary>Creates a CA. Several processes may try at the same time.</summary>
    /// <returns>False if the folder has one already.</returns>
    public bool Init(DateTimeOffset now)
    {
        if (File.Exists(Bundle)) return false;
        Directory.CreateDirectory(path);
        using var held = TakeLock();
        if (File.Exists(Bundle)) return false;
        if (!File.Exists(Authority)) Replace(Authority, Certificates.NewAuthority(now), Private);
        RetireAuthorities();
        return true;
    }

    /// <summary>Creates a new CA for all further certificates. The former ones are still trusted.</summary>
    public void RotateAuthority(DateTimeOffset now)
    {
        var authority = Certificates.NewAuthority(now);
        Replace(Bundle, Certificates.WithoutKey(authority) + PemFile.Read(Bundle), Public);
        Replace(Authority, authority, Private);
    }

    /// <summary>Trusts only the newest CA for connections. The others still verify the signatures of a log.</summary>
    public void RetireAuthorities()
    {
        var newest = Certificates.WithoutKey(File.ReadAllText(Authority));
        Replace(Bundle, newest + Authorities.Retire(File.Exists(Bundle) ? PemFile.Read(Bundle) : "", except: newest), Public);
    }

    /// <summary>Creates or replaces the certificate of a process.</summary>
    public void Issue(PeerName name, DateTimeOffset now, int days = Certificates.DefaultDays, params string[] hosts) =>
        Replace(FileOf(name), Certificates.Issue(File.ReadAllText(Authority), name, now, days, hosts), Private);

    /// <summary>Gives another folder the trusted CAs and new certificates, but not the key of the CA.</summary>
    public void IssueTo(CertificateFolder target, IEnumerable<PeerName> names, DateTimeOffset now, params string[] hosts)
    {
        // A rotation writes the bundle first, so the bundle that is read second contains this CA.
        var authority = File.ReadAllText(Authority);
        CopyBundleTo(target);
        foreach (var name in names)
            Replace(target.FileOf(name), Certificates.Issue(authority, name, now, hosts: hosts), Private);
    }

    /// <summary>Gives another folder the trusted CAs, and creates it if necessary.</summary>
    public void CopyBundleTo(CertificateFolder target)
    {
        Directory.CreateDirectory(target.PathOf(""));
        Replace(target.Bundle, PemFile.Read(Bundle), Public);
    }

    /// <summary>Writes a file at once, and durably.</summary>
    public static void Replace(string file, string content, UnixFileMode mode)
    {
        var next = $"{file}.{Guid.NewGuid():N}";
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = mode;
        using (var stream = new FileStream(next, options)) stream.Write(Encoding.ASCII.GetBytes(content));
        FileSync.Move(next, file, overwrite: true);
    }

    /// <summary>Keeps other processes from changing the folder, until the result is disposed.</summary>
    public FileStream TakeLock()
    {
        FileStream Open() => new(PathOf(".lock"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        FileStream? held = null;
        SpinWait.SpinUntil(
            () =>
            {
                try
                {
                    held = Open();
                    return true;
                }
                catch (IOException)
                {
                    return false;
                }
            },
            LockTimeout);
        return held ?? Open();
    }

    private static string Either(string usual, string other) => !File.Exists(usual) && File.Exists(other) ? other : usual;

    private string PathOf(string file) => Path.GetFullPath(Path.Combine(path, file));
}
