using System.Globalization;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.Actors.Configuration;

/// <summary>A <see cref="TimeSpan"/> above zero and of at most 24 hours.</summary>
internal sealed class DurationAttribute(string key) : SettingAttribute(key)
{
    /// <summary>Whether zero is allowed, too, which turns something off.</summary>
    public bool CanBeOff { get; init; }

    public override object Read(SettingsReader read) => read.Duration(Key, CanBeOff);

    public override string TextOf(object? value) =>
        string.Create(CultureInfo.InvariantCulture, $"{((TimeSpan)value!).TotalMilliseconds} ms");
}

/// <summary>A whole number.</summary>
internal sealed class CountAttribute(string key) : SettingAttribute(key)
{
    public int Min { get; init; } = 1;

    public override object Read(SettingsReader read) => read.Count(Key, Min);
}

/// <summary>A number of bytes.</summary>
internal sealed class BytesAttribute(string key) : SettingAttribute(key)
{
    public int Min { get; init; } = 1;

    public override object Read(SettingsReader read) => read.Bytes(Key, Min);
}

/// <summary>A number of bytes that may be 0, or many gigabytes.</summary>
internal sealed class ManyBytesAttribute(string key) : SettingAttribute(key)
{
    public override object Read(SettingsReader read) => read.Bytes(Key, 0, long.MaxValue);
}

/// <summary>Such a number, or <c>auto</c>, which is 8 GiB for what is in memory.</summary>
internal sealed class QuotaAttribute(string key) : SettingAttribute(key)
{
    private const long InMemory = 8L << 30;

    public static bool IsAutomatic(SettingsReader read, string key) =>
        read.Text(key).Trim().Equals("auto", StringComparison.OrdinalIgnoreCase);

    public override object Read(SettingsReader read) => IsAutomatic(read, Key) ? InMemory : read.Bytes(Key, 0, long.MaxValue);
}

/// <summary>A <see cref="double"/> from 0 to below a limit.</summary>
internal sealed class FractionAttribute(string key, double limit) : SettingAttribute(key)
{
    public double Limit { get; } = limit;

    public override object Read(SettingsReader read) => read.Fraction(Key, Limit);
}

/// <summary>A <see cref="bool"/>, written as on or off.</summary>
internal sealed class FlagAttribute(string key) : SettingAttribute(key)
{
    public override object Read(SettingsReader read) => read.Flag(Key);

    public override string TextOf(object? value) => (bool)value! ? "on" : "off";
}

/// <summary>A flag, or <c>all</c>.</summary>
internal sealed class LeaseReadsAttribute(string key) : SettingAttribute(key)
{
    public override object Read(SettingsReader read) => read.Read(Key, "off, on or all", LeaseReads.Parse);
}

/// <summary>One of the names of an enumeration, in lower case.</summary>
internal sealed class ChoiceAttribute<T>(string key) : SettingAttribute(key)
    where T : struct, Enum
{
    public override object Read(SettingsReader read) => read.OneOf<T>(Key);

    public override string TextOf(object? value) => value!.ToString()!.ToLowerInvariant();
}

/// <summary>The name of a group.</summary>
internal sealed class GroupNameAttribute(string key) : SettingAttribute(key)
{
    public override object Read(SettingsReader read) => read.Parsed(Key, GroupId.Parse);
}

/// <summary>The name of a node.</summary>
internal sealed class NodeNameAttribute(string key) : SettingAttribute(key)
{
    public override object Read(SettingsReader read) => read.Parsed(Key, NodeId.Parse);
}

/// <summary>The name of a cluster; null where it is empty.</summary>
internal sealed class ClusterNameAttribute(string key) : SettingAttribute(key)
{
    public override object? Read(SettingsReader read) =>
        read.Text(Key).Length > 0 ? read.Parsed(Key, ClusterId.Parse) : null;
}

/// <summary>The path of a folder; empty for none.</summary>
internal sealed class FolderAttribute(string key) : SettingAttribute(key)
{
    public override object Read(SettingsReader read) => read.Text(Key);
}

/// <summary>A name that the platform gives, such as that of a zone; empty for none.</summary>
internal sealed class LabelAttribute(string key) : SettingAttribute(key)
{
    private const int MaxLength = 253;

    public override object Read(SettingsReader read) =>
        read.Text(Key).Trim() is { Length: <= MaxLength } label && !label.Any(char.IsControl)
            ? label
            : throw new RaftConfigurationException($"{Key} must be one line of at most {MaxLength} characters.");
}

/// <summary>The ids of commands in one text, separated by commas; empty for none.</summary>
internal sealed class CommandsAttribute(string key) : SettingAttribute(key)
{
    public override object Read(SettingsReader read) =>
        read.Text(Key).Length > 0 ? string.Join(',', read.Parsed(Key, CommandId.ParseList)) : "";
}

/// <summary>Names in one text, separated by commas; empty for none.</summary>
internal sealed class NamesAttribute(string key) : SettingAttribute(key)
{
    public static string[] Split(string text) =>
        text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    public override object Read(SettingsReader read) => Split(read.Text(Key)) is var names && names.All(NameRule.IsValid)
        ? string.Join(',', names)
        : throw new RaftConfigurationException($"{Key} must be names that are separated by commas, such as tickets,locks.");
}

/// <summary>A list of members, in any order.</summary>
internal sealed class MembersAttribute(string key) : SettingAttribute(key)
{
    public override object Read(SettingsReader read) => read.Members(Key);

    public override string TextOf(object? value) =>
        string.Join(',', ((IReadOnlyList<RaftMember>)value!).Select(m => m.ToString()).Order(StringComparer.Ordinal));
}
