using Raft.Actors.Remote.Security;
using Raft.Actors.StateMachines.KeyValue.Access;
using Raft.Programs.Configuration;

namespace Raft.Programs.Security;

/// <summary>What the folder of <c>RAFT_CERTS</c> has for the API and its clients.</summary>
internal static class CertificateFolderExtensions
{
    /// <summary>Reads the CAs, for a command that has no certificate of its own.</summary>
    /// <exception cref="BadVariableException">The file can't be used.</exception>
    public static Authorities ReadAuthorities(this CertificateFolder folder, string cluster)
    {
        try
        {
            return new Authorities(cluster, PemFile.Read(folder.Trusted));
        }
        catch (Exception e) when (CertificateFolder.IsProblem(e))
        {
            throw new BadVariableException(
                $"{folder.Trusted} can't be used. {e.Message} Set RAFT_CERTS to the cluster's folder.", e);
        }
    }

    /// <summary>Creates the root token, unless there is one. Several processes may try at the same time.</summary>
    public static void InitRootToken(this CertificateFolder folder)
    {
        if (File.Exists(folder.RootToken)) return;
        using var held = folder.TakeLock();
        if (!File.Exists(folder.RootToken)) folder.ReplaceRootToken();
    }

    /// <summary>Creates or replaces the root token.</summary>
    public static void ReplaceRootToken(this CertificateFolder folder) =>
        CertificateFolder.Replace(folder.RootToken, $"{TokenSecret.New()}\n", CertificateFolder.Private);

    /// <summary>Returns the root token; null if there is none that this process can read. It does not throw.</summary>
    public static string? ReadRootToken(this CertificateFolder folder) => RootTokenFile.Read(folder.RootToken);
}
