using System.Globalization;

namespace Raft.ReplicatedActors.States;

/// <summary>The way to a part of a value, as a program would write it: <c>State.ByProduct["a"].Count</c>.</summary>
internal sealed class ValuePath
{
    private const int MaxShown = 40;

    private readonly ValuePath? _parent;
    private readonly object? _step;
    private readonly bool _isMember;

    private ValuePath(ValuePath? parent, object? step, bool isMember) => (_parent, _step, _isMember) = (parent, step, isMember);

    public static ValuePath Root(string name) => new(parent: null, name, isMember: true);

    public ValuePath Member(string name) => new(this, name, isMember: true);

    /// <param name="key">A key of a dictionary, or a position.</param>
    public ValuePath Element(object? key) => new(this, key, isMember: false);

    public bool IsBelow(ValuePath other) => _parent is not null && (_parent == other || _parent.IsBelow(other));

    public override string ToString() =>
        _parent is null ? $"{_step}"
        : _isMember ? $"{_parent}.{_step}"
        : _step is string text ? $"{_parent}[\"{Shortened(text)}\"]"
        : $"{_parent}[{Shortened(Convert.ToString(_step, CultureInfo.InvariantCulture) ?? "")}]";

    /// <summary>The message is stored as UTF-8, which has no half of a surrogate pair.</summary>
    private static string Shortened(string text) =>
        string.Concat(text.EnumerateRunes().Take(MaxShown + 1).Select((rune, i) => i < MaxShown ? rune.ToString() : "…"));
}
