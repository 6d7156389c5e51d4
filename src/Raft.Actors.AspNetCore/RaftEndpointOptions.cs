using Raft.Actors.AspNetCore.Access;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Configuration;

namespace Raft.Actors.AspNetCore;

/// <summary>
/// Options of <see cref="RaftEndpointExtensions.MapRaft"/>: the group, the mapped endpoints, and the accepted host names.
/// </summary>
public sealed class RaftEndpointOptions
{
    /// <summary>The group's name, as passed to <c>WithRaft</c>; null, the default, for an application with one group.</summary>
    public string? Group { get; set; }

    /// <summary>
    /// Whether the endpoints serve all groups of the service, also those that are created at run time. <c>?group=</c> then
    /// selects one instead of <see cref="Group"/> or the first one, a backup and the doctor cover all, and the placement is
    /// shown. Off by default, because whoever may use the API could read the logs of all groups.
    /// </summary>
    public bool AllGroups { get; set; }

    /// <summary>
    /// Whether <c>/api/doctor</c> and <c>/api/actors</c> are mapped, for <c>raft doctor</c> and <c>raft actors</c>. Off by
    /// default, because they show the settings, folders, versions and all actors of the processes.
    /// </summary>
    public bool Diagnostics { get; set; }

    /// <summary>
    /// Whether the dashboard is mapped at the pattern itself. On by default; if it is off, only the API below <c>/api</c> is
    /// mapped.
    /// </summary>
    public bool Dashboard { get; set; } = true;

    /// <summary>
    /// Whether endpoints that change something are mapped: leadership transfers, snapshots, changes of the members, drains,
    /// drops of effects, resending and discarding of failed messages, writes of keys, leases and locks; also backups and
    /// receipts. Off by default.
    /// </summary>
    public bool AllowChanges { get; set; }

    /// <summary>
    /// Whether every request to the API needs a token, wherever it comes from. On by default. Turn it off only if the
    /// application protects the endpoints itself, for example with <c>RequireAuthorization</c>.
    /// </summary>
    public bool RequireTokens { get; set; } = true;

    /// <summary>
    /// The operators' bearer token. The dashboard asks for it, and <c>raft</c> reads it from <c>RAFT_TOKEN</c> or
    /// <c>RAFT_TOKEN_FILE</c>. Null, the default, takes that of <c>UseRaft</c>, or else creates one in
    /// <c>data/operator/token</c> below the content root. On a network, serve the endpoints over HTTPS.
    /// </summary>
    /// <exception cref="RaftConfigurationException">The value is short, or has spaces or other than ASCII characters.</exception>
    public string? Token
    {
        get;
        set => field = value is null || OperatorToken.IsUsable(value)
            ? value
            : throw new RaftConfigurationException(
                "The token of the operators needs 24 to 1024 ASCII characters without spaces: use openssl rand -hex 32.");
    }

    /// <summary>
    /// Whether the API also accepts the tokens of <c>raft token create</c>, which have roles and can be limited to prefixes, and
    /// keeps an audit trail. Off by default. It needs <see cref="IsKeyValueStore"/>, because that store holds both.
    /// <see cref="Token"/> becomes the root token. Only administrators reach other groups.
    /// </summary>
    public bool IssueTokens { get; set; }

    /// <summary>
    /// Whether the group's state machine is a <see cref="StateMachines.KeyValue.KeyValueStore"/>. If so, its keys are mapped at
    /// <c>/api/kv</c>, and the log and the dashboard show keys. Off by default; other state machines don't understand such
    /// requests.
    /// </summary>
    public bool IsKeyValueStore { get; set; }

    /// <summary>
    /// The maximum number of clients of <c>/api/changes</c> and of waits for locks, 512 by default; further ones get 503. Each
    /// one holds a connection. The streams of dashboards don't count.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 1.</exception>
    public int MaxWatches
    {
        get;
        set
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, 1, nameof(MaxWatches));
            field = value;
        }
    } = ApiLimits.DefaultMaxWatches;

    /// <summary>
    /// The replicated actors to show: the name that was passed to <c>WithReplicatedActors</c>. Their kinds, states and last
    /// commands are then mapped at <c>/api/kinds</c> and shown on the dashboard, whichever of their groups it belongs to. So are
    /// their failed messages and workflows, at <c>/api/messages</c>, at <c>/api/workflows</c> and in the doctor's findings. Null,
    /// the default, shows none, because whoever may use the API could read the states and the messages.
    /// </summary>
    public string? Actors { get; set; }

    /// <summary>
    /// Host names that requests may name, besides <c>localhost</c> and IP addresses, without ports; <c>*.example.com</c> stands
    /// for all names below <c>example.com</c>. Requests for other names get 421, so that no web page can reach the service under
    /// a name of its own (DNS rebinding). Empty by default.
    /// </summary>
    public IList<string> Hosts { get; } = [];

    /// <summary>What the refusals of the endpoints call the settings.</summary>
    internal SettingNames Names { get; set; } = SettingNames.Default;

    /// <exception cref="RaftConfigurationException">The options contradict each other.</exception>
    internal void Check()
    {
        if (!RequireTokens && (Token is not null || IssueTokens))
            throw new RaftConfigurationException("RequireTokens is off, but Token or IssueTokens is set; remove one.");
        if (IssueTokens && !IsKeyValueStore)
            throw new RaftConfigurationException("IssueTokens needs IsKeyValueStore, because that store keeps the tokens.");
    }
}
