using System.Globalization;
using Akka.Configuration;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Hosting;

namespace Raft.Hosting.Settings;

/// <summary>The section <c>Raft</c> of an application's configuration: where this process stands in its service.</summary>
internal sealed class ServiceSettings
{
    public const string Section = "Raft";
    public const string DefaultName = "service";
    private const string FirstNode = "n1";

    private const int DefaultPort = 4053;
    private const int DefaultVoters = 3;

    private static readonly string[] ReadApart = ["raft.members", "raft.node-id", "raft.group"];

    /// <summary>The other keys of <c>raft</c> in HOCON. The groups check whether they fit together.</summary>
    private readonly Dictionary<string, string> _keys = [];
    private readonly Action<ReplicatedActorsOptions> _actors;
    private readonly bool _isDataAbsolute;

    private ServiceSettings(SectionReader read, string root, bool isComplete)
    {
        string? FolderOf(string key) => read.Folder(key, root);
        var name = read.Text("Name");
        (Name, HasName, ActorsName) = (name ?? DefaultName, name is not null, read.Text("Actors:Name") ?? "actors");
        (Data, Postgres) = (FolderOf("Data") ?? Path.GetFullPath("data", root), read.Text("Postgres"));
        (NodeId, Members, Discovery) = (read.Text("NodeId"), MembersOf(read, "Members"), read.Text("Discovery"));
        Contacts = [.. MembersOf(read, "Contacts").Select(contact => contact.ToString())];
        (Address, ClientName) = (read.Text("Address"), read.Text("ClientName") ?? "client");
        (Certificates, IssueTo) = (FolderOf("Certificates"), FolderOf("IssueTo"));
        (UsesTls, SignLog) = (read.Flag("Tls") ?? true, read.Flag("SignLog") ?? false);
        (Api, Backup, _actors) = (new ApiSettings(read), new BackupSettings(read, root), ActorSettings.Read(read));
        DrainTime = read.Value("DrainOnStop", "a duration with its unit, such as 90s", DurationText.Parse) ?? default;
        foreach (var setting in Setting.All.ExceptBy(ReadApart, setting => setting.Key))
        {
            if (read.Text(NameOf(setting.Key)) is { } value) _keys[setting.Key] = Checked(setting, value);
        }

        read.RequireKnown();
        _isDataAbsolute = read.IsAbsolute("Data");
        if (isComplete) Check(read);
        if (isComplete && !IsClient) Backup.Check(Data);
        if (isComplete) RequireUnserved(read, Path.Combine(root, "wwwroot"));
    }

    /// <summary>What works, but not as it was probably meant; as sentences.</summary>
    public IReadOnlyList<string> Warnings { get; private init; } = [];

    /// <summary>Whether Kubernetes runs the process. A kubelet gives each container the address of its API.</summary>
    private bool IsInPod { get; init; }

    /// <summary>The port that a sole node takes if it is free; 0 for any.</summary>
    public int PreferredPort { get; set; } = DefaultPort;

    /// <summary>The name of the ActorSystem, which the certificates contain.</summary>
    public string Name { get; }

    /// <summary>Whether <see cref="Name"/> is set, and not the default.</summary>
    public bool HasName { get; }

    public string ActorsName { get; }

    /// <summary>The folder that has a folder for each node of this machine.</summary>
    public string Data { get; }

    public string? Postgres { get; }

    public string? NodeId { get; }

    public IReadOnlyList<RaftMember> Members { get; }

    public string? Discovery { get; }

    public IReadOnlyList<string> Contacts { get; }

    public bool IsClient => Contacts.Count > 0;

    /// <summary>Where the nodes reach a client.</summary>
    public string? Address { get; }

    public string ClientName { get; }

    /// <summary>The folder with this process's certificate; null if it makes its own.</summary>
    public string? Certificates { get; }

    /// <summary>The folder of the CA that the processes of one machine share, and that issues for others.</summary>
    public string OwnCertificates => Path.Combine(Data, "certs");

    public string? IssueTo { get; }

    public bool UsesTls { get; }

    public bool SignLog { get; }

    public ApiSettings Api { get; }

    public BackupSettings Backup { get; }

    public TimeSpan DrainTime { get; }

    /// <param name="configuration">The application's configuration.</param>
    /// <param name="root">The folder at which relative paths begin.</param>
    /// <param name="isComplete">False if further sources may follow, so that the values need not fit together yet.</param>
    /// <exception cref="RaftConfigurationException">A key is unknown, or a value is wrong.</exception>
    public static ServiceSettings Read(IConfiguration configuration, string root, bool isComplete = true)
    {
        var read = new SectionReader(configuration, Section);
        if (isComplete) StraySettings.RequireNoBackupKey(configuration);
        return new(read, root, isComplete)
        {
            Warnings = [.. StraySettings.Warnings(configuration)],
            IsInPod = !string.IsNullOrEmpty(configuration["KUBERNETES_SERVICE_HOST"]),
        };
    }

    /// <summary>Returns the settings of a sole node in a folder, whatever the configuration says about the cluster.</summary>
    public static ServiceSettings ReadAlone(IConfiguration configuration, string folder)
    {
        string[] ofCluster =
            ["NODEID", "MEMBERS", "DISCOVERY", "BOOTSTRAPEXPECT", "DATA", "POSTGRES", "CERTIFICATES", "DRAINONSTOP", "BACKUP"];
        var kept = configuration.GetSection(Section).AsEnumerable()
            .Where(one => one.Key.Split(':') is not [_, var key, ..] || !ofCluster.Contains(SectionReader.Normal(key)));
        var settings = Read(new ConfigurationBuilder().AddInMemoryCollection(kept).Build(), folder);
        settings.PreferredPort = 0;
        return settings;
    }

    /// <summary>The certificates that a process makes for itself are of no use on another machine.</summary>
    /// <exception cref="RaftConfigurationException">The host is not loopback, and the process has no others.</exception>
    public void RequireCertificatesFor(string host)
    {
        const string Secure = "Run it once with --Raft:IssueTo FOLDER, and give each process its folder as Raft:Certificates";
        if (UsesTls && Certificates is null && RemotePort.WhyRefused(host, Secure, "Raft:Tls to false") is { } why)
            throw new RaftConfigurationException(why);
    }

    /// <summary>A client stores nothing, unless it issues its certificate with the CA in <see cref="Data"/>.</summary>
    /// <exception cref="RaftConfigurationException">A folder with data depends on where the process starts.</exception>
    public ServiceSettings WithLastingFolders(IHostEnvironment environment)
    {
        if (environment.IsDevelopment() || (IsClient && IssueTo is null)) return this;
        if (!_isDataAbsolute) throw LastingFolder.Refusal("Raft:Data", Data, "set Raft__Data=");
        return IsClient || Backup.Folder is not { } backups || Backup.IsAbsolute
            ? this
            : throw LastingFolder.Refusal("Raft:Backup:To", backups, "set Raft__Backup__To=");
    }

    /// <summary>Pods share no volume, so none would notice that another has taken the first name.</summary>
    /// <param name="given">What the application's <c>AddAkka</c> has set.</param>
    /// <exception cref="RaftConfigurationException">The process is a node in a pod, and has no name.</exception>
    public void RequireNodeIdInPod(Config given)
    {
        if (IsInPod && !IsClient && (NodeId ?? NonEmpty(given, "raft.node-id")) is null)
            throw new RaftConfigurationException(
                $"In Kubernetes a node needs Raft:NodeId, because every pod would be {FirstNode}. Give each pod its own, as the "
                + $"chart in docs/deploy.md does; or for a single pod, set Raft__NodeId={FirstNode}.");
    }

    public void ApplyTo(ReplicatedActorsOptions options) => _actors(options);

    /// <summary>
    /// Returns the node's id, and its keys. The id is null for a client, and for a replica that takes a free folder.
    /// </summary>
    /// <param name="given">What the application's <c>AddAkka</c> has set.</param>
    /// <param name="choosePort">Returns the port of a sole node, given <see cref="PreferredPort"/>.</param>
    /// <exception cref="RaftConfigurationException">
    /// The application has a cluster or certificates, and nothing says who its nodes are.
    /// </exception>
    public (string? Id, string Hocon) NodeIn(Config given, Func<int, int> choosePort)
    {
        var keys = _keys.ToDictionary(one => one.Key, object? (one) => one.Value);
        var (id, members) = (NodeId ?? NonEmpty(given, "raft.node-id"), Members.Select(member => member.ToString()).ToArray());
        if (Discovery is not null && !IsSet("raft.bootstrap-expect", given)) keys["raft.bootstrap-expect"] = DefaultVoters;
        if (IsSoleIn(given))
        {
            // Each process of the application's cluster would be a service of its own.
            if (given.HasPath("akka.remote.dot-netty.tcp.port") || given.HasPath("akka.cluster.seed-nodes"))
                throw new RaftConfigurationException(
                    "AddAkka sets up remoting, so name the nodes: set Raft:NodeId, and Raft:Members or Raft:BootstrapExpect.");

            // A member that lacks its list would answer as an empty service, beside the real one.
            if (Certificates is not null)
                throw new RaftConfigurationException(
                    "Raft:Certificates is set, but no members are, so this node would be a service of its own. Set Raft:Members; "
                    + "or if it is to run alone, remove Raft:Certificates or name only this node as a member.");
            members = [$"{id ??= FirstNode}=127.0.0.1:{choosePort(PreferredPort).ToString(CultureInfo.InvariantCulture)}"];
        }

        (keys["raft.node-id"], keys["raft.members"]) = (id, members.Length > 0 ? members : null);
        return (id, HoconText.Object(keys.Select(one => (one.Key, one.Value))));
    }

    /// <summary>Returns whether nothing names other nodes, so that this one is the whole service.</summary>
    /// <param name="given">What the application's <c>AddAkka</c> has set.</param>
    public bool IsSoleIn(Config given) => !IsClient && Members.Count == 0 && Discovery is null
        && !IsSet("raft.bootstrap-expect", given) && !IsSet("raft.members", given);

    private bool IsSet(string key, Config given) => _keys.ContainsKey(key) || given.HasPath(key);

    private static string? NonEmpty(Config config, string key) => config.GetString(key) is { Length: > 0 } text ? text : null;

    /// <summary>Returns <c>Client:RequestTimeout</c> for <c>raft.client.request-timeout</c>.</summary>
    public static string NameOf(string key) => CultureInfo.InvariantCulture.TextInfo.ToTitleCase(key["raft.".Length..])
        .Replace("-", "", StringComparison.Ordinal).Replace('.', ':');

    /// <summary>A group would name the key as HOCON spells it, and only when the host starts.</summary>
    private static string Checked(Setting setting, string value)
    {
        try
        {
            var alone = ConfigurationFactory.ParseString(HoconText.Object([(setting.Key, value.ReplaceLineEndings(" "))]));
            _ = setting.Declaration.Read(new SettingsReader(alone.WithFallback(RaftConfig.Reference)));
            return value.ReplaceLineEndings(" ");
        }
        catch (RaftConfigurationException e)
        {
            var why = e.Message.Replace(setting.Key, $"Raft:{NameOf(setting.Key)}", StringComparison.Ordinal);
            throw new RaftConfigurationException(why, e);
        }
    }

    private static IReadOnlyList<RaftMember> MembersOf(SectionReader read, string key) => UserInput.Parse(
        () => RaftMember.ParseList(string.Join(',', read.List(key))),
        e => read.Wrong(key, $"is wrong: {e.Message}"));

    private void RequireUnserved(SectionReader read, string webRoot)
    {
        var below = webRoot + Path.DirectorySeparatorChar;
        foreach (var (key, folder) in new[] { ("Data", Data), ("Backup:To", Backup.Folder) })
        {
            if ($"{folder}{Path.DirectorySeparatorChar}".StartsWith(below, StringComparison.OrdinalIgnoreCase))
                throw read.Wrong(key, "is below wwwroot, from where the application may serve it to anybody. Move it.");
        }
    }

    private void Check(SectionReader read)
    {
        Api.Check(read);
        var roles = new[] { ("Members", Members.Count > 0), ("Discovery", Discovery is not null), ("Contacts", IsClient) };
        if (roles.Where(role => role.Item2).ToArray() is [var one, var other, ..])
            throw read.Wrong(one.Item1, $"and Raft:{other.Item1} are both set; remove one.");
        if (Name.Length > 64 || !char.IsAsciiLetterOrDigit(Name[0]) || !Name.All(c => char.IsAsciiLetterOrDigit(c) || c == '-'))
            throw read.Wrong("Name", $"is '{Name}'; use 1 to 64 letters, digits and dashes.");
        if (NodeId is not null && (!NameRule.IsValid(NodeId) || NodeId is "certs" or "." or ".."))
            throw read.Wrong("NodeId", $"is '{NodeId}'; use a name such as n1.");
        if (!UsesTls && (Certificates is not null || SignLog))
            throw read.Wrong("Tls", $"is off, but Raft:{(SignLog ? "SignLog" : "Certificates")} is set; remove one.");
        if (IssueTo is not null) return;
        if (Members.Count > 0 && Members.All(member => member.Id.Value != NodeId))
            throw read.Wrong(
                "NodeId",
                $"must name this node among the members: {string.Join(" or ", Members.Select(m => m.Id))}. A new node has its "
                + "own name in Raft:Members too.");
        if (Postgres is not null && Discovery is not null && NodeId is null)
            throw read.Wrong("Postgres", "needs Raft:NodeId, because only replicas with SQLite find a name by themselves.");
        if (Discovery is not null) RequireCertificatesFor($"an address of {Discovery}");
        foreach (var member in Members) RequireCertificatesFor(member.Host);
    }
}
