using Raft.Actors.AspNetCore.Access;
using Raft.Actors.Remote.Security;
using Raft.Programs.Configuration;
using Raft.Programs.Logging;
using Raft.Programs.Security;

namespace Raft.Host.Api;

/// <summary>Where a server has the token that is an administrator even without a leader.</summary>
/// <param name="Named">The file of <c>RAFT_ROOT_TOKEN_FILE</c>; null if that is not set.</param>
/// <param name="Certificates">The folder of <c>RAFT_CERTS</c>; null if that is not set.</param>
/// <param name="Data">The folder for a token if neither has one; null for a process that stores nothing.</param>
internal sealed record RootToken(string? Named = null, CertificateFolder? Certificates = null, string? Data = null)
{
    /// <summary>The file that counts at the moment; null if there is none. The certificates may get theirs later.</summary>
    public string? Source => Named is not null ? Path.GetFullPath(Named)
        : File.Exists(Certificates?.RootToken) ? Certificates.RootToken
        : Data is not null ? Path.GetFullPath(Path.Combine(Data, "root-token"))
        : null;

    /// <summary>Returns the token; null if there is none that this process can read. It does not throw.</summary>
    public string? Read() => Source is { } file ? RootTokenFile.Read(file) : null;

    /// <summary>Creates the file if it is missing, and warns if it is of no use.</summary>
    /// <exception cref="StartupException">It can't be created.</exception>
    public void Prepare()
    {
        if (Source is not { } file) return;
        try
        {
            TokenFile.CreateIfMissing(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartupException($"Can't create {file}, so name another file in RAFT_ROOT_TOKEN_FILE. {e.Message}", e);
        }

        if (RootTokenFile.Problem(file) is { } problem) ProgramLog.Warn(problem);
    }
}
