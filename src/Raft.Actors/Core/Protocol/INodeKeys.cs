namespace Raft.Actors.Protocol;

/// <summary>The key of this node, and the knowledge of which key belongs to which node. Thread-safe.</summary>
internal interface INodeKeys
{
    /// <summary>False if there is no own key. A node then only verifies its journal, and takes part in nothing.</summary>
    bool CanSign { get; }

    SignedHead Sign(Head head);

    /// <summary>Checks whether the node that a head names has signed it. It does not throw.</summary>
    SignatureCheck Verify(SignedHead signed);
}

/// <summary>What a signature proves.</summary>
internal enum SignatureCheck
{
    /// <summary>The signer made the statement.</summary>
    Valid,

    /// <summary>The signature is right, but its CA is retired, perhaps because the key was stolen.</summary>
    Retired,

    /// <summary>No honest node would make or pass on such a signature.</summary>
    Forged,

    /// <summary>No known CA has issued the certificate. That also happens by mistake while the CA changes.</summary>
    UnknownIssuer,
}
