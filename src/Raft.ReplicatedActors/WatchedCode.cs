using System.Reflection;

namespace Raft.ReplicatedActors;

/// <summary>
/// Code that <see cref="HotReload"/> watches. Its bytes are quick to compare, but only its hash tells an edit: a lambda gets
/// other bytes with each edit of the method around it.
/// </summary>
internal sealed class WatchedCode
{
    private readonly Func<ISet<MethodBase>, ulong> _hash;
    private (MethodBase Method, byte[]? Body)[] _read = [];

    public WatchedCode(Func<ISet<MethodBase>, ulong> hash)
    {
        _hash = hash;
        FirstHash = Hash();
    }

    public ulong FirstHash { get; }

    /// <summary>Whether a method has been replaced since the last <see cref="Hash"/>.</summary>
    public bool HasNewBodies() => Array.Exists(_read, one => !one.Body.AsSpan().SequenceEqual(BodyOf(one.Method)));

    public ulong Hash()
    {
        var methods = new HashSet<MethodBase>();
        var hash = UserCode.OrDefault(() => _hash(methods));
        _read = [.. methods.Select(method => (method, BodyOf(method)))];
        return hash;
    }

    private static byte[]? BodyOf(MethodBase method) => method.GetMethodBody()?.GetILAsByteArray();
}
