using Raft.Actors.Remote.Security;
using Raft.Actors.StateMachines.KeyValue.Access;

namespace Raft.Programs.Security;

/// <summary>Reads the file of a root token. Only a token that <c>raft</c> has made counts, so that none is weak.</summary>
internal static class RootTokenFile
{
    /// <summary>Returns the token; null if there is none that this process can read. It does not throw.</summary>
    public static string? Read(string file)
    {
        try
        {
            var text = File.Exists(file) ? File.ReadAllText(file).Trim() : "";
            return TokenSecret.IsWellFormed(text) ? text : null;
        }
        catch (Exception e) when (CertificateFolder.IsProblem(e))
        {
            return null;
        }
    }

    /// <summary>Returns why the file is ignored; null if it is used, or does not exist.</summary>
    public static string? Problem(string file) => File.Exists(file) && Read(file) is null
        ? $"{file} is ignored: it can't be read, or is not a token that raft made. Create one with raft cert root-token."
        : null;
}
