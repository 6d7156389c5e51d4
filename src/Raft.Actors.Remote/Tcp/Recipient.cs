namespace Raft.Actors.Remote.Tcp;

/// <summary>The actors that a message can reach: a path, followed by the steps of a selection.</summary>
internal sealed class Recipient
{
    private const ulong Parent = 1, ChildName = 2, ChildPattern = 3;

    /// <summary>How the names of Raft's actors begin, and those of the journals, below each guardian.</summary>
    private static readonly (string Guardian, string Prefix)[] Protected =
    [
        ("user", "raft-"), ("user", "raft."), ("user", "replicated-actors-"),
        ("system", "raft-"), ("system", "akka.persistence."), ("system", "recoveryPermitter"),
    ];

    /// <summary>Of a pattern, only the text before its first wildcard counts.</summary>
    private readonly List<(string Text, bool IsPattern)> _names = [];
    private bool _isUnclear;

    /// <param name="path">A path with its address, such as <c>akka.tcp://shop@10.0.0.1:4053/user/orders#7</c>.</param>
    public Recipient(string path)
    {
        var parts = path.Split('/');
        _isUnclear = parts is not [[.., ':'], "", _, ..];
        foreach (var name in parts.Skip(3).Where(name => name is not ([] or ['#', ..]))) Select(ChildName, name);
    }

    /// <summary>Whether it is the parent of the top-level actors.</summary>
    public bool IsGuardian => !_isUnclear && _names is [("user" or "system", false)];

    /// <summary>Whether it may be one of Raft's actors, or one whose end is theirs.</summary>
    public bool IsProtected => _isUnclear || _names switch
    {
        [] or [(_, true), ..] => true,
        [var (guardian, _)] => guardian is "user" or "system",
        [var (guardian, _), var (name, isPattern), ..] => Protected.Any(actor => actor.Guardian == guardian
            && (name.StartsWith(actor.Prefix, StringComparison.Ordinal)
                || (isPattern && actor.Prefix.StartsWith(name, StringComparison.Ordinal)))),
    };

    /// <summary>Takes a step.</summary>
    /// <param name="kind">The kind of step, as in Akka's <c>ContainerFormats.proto</c>.</param>
    /// <param name="text">The name or the pattern of the children.</param>
    public void Select(ulong kind, string text)
    {
        var name = text.Split('#')[0];
        if (kind == Parent || (kind == ChildName && name == ".."))
        {
            // The double wildcard can stand for no step at all.
            _isUnclear |= _names is [.., ("", true)];
            if (_names.Count > 0) _names.RemoveAt(_names.Count - 1);
        }
        else if (kind == ChildPattern) _names.Add((name.Split('*', '?')[0], true));
        else if (kind == ChildName && name is not ("" or ".") && !text.Contains('/', StringComparison.Ordinal))
            _names.Add((name, false));
        else _isUnclear = true;
    }
}
