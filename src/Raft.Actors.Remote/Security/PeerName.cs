using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Raft.Actors.Configuration;

namespace Raft.Actors.Remote.Security;

/// <summary>What a process is. It decides which messages the process may send.</summary>
internal enum PeerKind
{
    Node,
    Gateway,
    Lighthouse,
    Client,
}

/// <summary>The name in a certificate, such as <c>raft://shop/node/n1</c>.</summary>
/// <param name="Cluster">The name of the cluster, which is that of its ActorSystems.</param>
/// <param name="Kind">What the process is.</param>
/// <param name="Name">The name of a node or a client; empty for gateways and lighthouses, which are all alike.</param>
internal sealed partial record PeerName(string Cluster, PeerKind Kind, string Name = "")
{
    private const string AlternativeNames = "2.5.29.17";
    private static readonly Asn1Tag UriTag = new(TagClass.ContextSpecific, 6);

    /// <summary>The name of the cluster. It is the host of a URI, so its case means nothing.</summary>
    public string Cluster { get; } = Cluster.ToLowerInvariant();

    /// <summary>Whether such a process serves the HTTP API.</summary>
    public bool ServesHttp => Kind is PeerKind.Node or PeerKind.Gateway;

    /// <summary>The name of the file with certificate and key.</summary>
    public string FileName => Name.Length > 0 ? $"{TextOf(Kind)}-{Name}.pem" : $"{TextOf(Kind)}.pem";

    /// <summary>Why no certificate can have this name; null if one can.</summary>
    public string? Problem => Parse(ToString()) == this
        ? null
        : $"No certificate can name {this}. Names have 1 to 64 letters, digits, dashes and underscores; a node's also dots.";

    /// <summary>Returns the command that creates the file.</summary>
    public string CommandOf(SettingNames names) => names.IssueCommand(Cluster, $"{TextOf(Kind)} {Name}".TrimEnd());

    /// <summary>Returns a kind as names, commands and settings spell it.</summary>
    public static string TextOf(PeerKind kind) => kind.ToString().ToLowerInvariant();

    /// <summary>Parses a name; null if the text is none.</summary>
    public static PeerName? Parse(string text) => Pattern().Match(text) is { Success: true, Groups: var parts }
        ? new PeerName(parts["cluster"].Value, Enum.Parse<PeerKind>(parts["kind"].Value, ignoreCase: true), parts["name"].Value)
        : null;

    /// <summary>Returns the name among the subject alternative names; null unless there is exactly one.</summary>
    public static PeerName? Of(X509Certificate2 certificate)
    {
        if (certificate.Extensions[AlternativeNames] is not { } extension) return null;
        try
        {
            var names = new List<PeerName>();
            var reader = new AsnReader(extension.RawData, AsnEncodingRules.DER).ReadSequence();
            while (reader.HasData)
            {
                if (reader.PeekTag() != UriTag) reader.ReadEncodedValue();
                else if (Parse(reader.ReadCharacterString(UniversalTagNumber.IA5String, UriTag)) is { } name) names.Add(name);
            }

            return names is [var only] ? only : null;
        }
        catch (AsnContentException)
        {
            return null;
        }
    }

    /// <inheritdoc/>
    public override string ToString() => $"raft://{Cluster}/{TextOf(Kind)}/{Name}";

    [GeneratedRegex(@"\Araft://(?<cluster>[A-Za-z0-9_-]{1,64})/"
        + @"(?:(?<kind>node|client)/(?!\.\.?\z)(?<name>[A-Za-z0-9._-]{1,64})|(?<kind>gateway|lighthouse)/)\z")]
    private static partial Regex Pattern();
}
