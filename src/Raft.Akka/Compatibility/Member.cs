using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using Raft.Actors.Compatibility;
using Raft.Actors.Protocol;

namespace Raft.Actors.Membership;

/// <summary>
/// Converts to and from <see cref="RaftMember"/>. It is a class and not an alias, because an alias would hide Akka.Cluster's
/// <c>Member</c> in every file.
/// </summary>
[Obsolete("Use RaftMember.", DiagnosticId = Former.Warning)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Member(NodeId Id, string Host, int Port)
{
    public string Address => ((RaftMember)this).Address;

    [return: NotNullIfNotNull(nameof(member))]
    public static implicit operator RaftMember?(Member? member) =>
        member is null ? null : new RaftMember(member.Id, member.Host, member.Port);

    [return: NotNullIfNotNull(nameof(member))]
    public static implicit operator Member?(RaftMember? member) =>
        member is null ? null : new Member(member.Id, member.Host, member.Port);

    /// <summary>Returns what <see cref="NodeDirectory"/> takes: lists don't convert, but their items do.</summary>
    public static IReadOnlyList<RaftMember> ParseList(string text) => RaftMember.ParseList(text);

    public static Member Parse(string text) => RaftMember.Parse(text);

    public override string ToString() => $"{Id}={Address}";
}
