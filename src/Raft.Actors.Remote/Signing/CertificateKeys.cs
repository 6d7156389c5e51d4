using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.Remote.Security;

namespace Raft.Actors.Remote.Signing;

/// <summary>Signs a log with the key of the node's certificate, and verifies signatures with the CAs. Thread-safe.</summary>
internal sealed class CertificateKeys : INodeKeys
{
    private const int MaxSigners = 64;
    private const DSASignatureFormat Der = DSASignatureFormat.Rfc3279DerSequence;
    private static readonly HashAlgorithmName Sha = HashAlgorithmName.SHA256;

    private readonly Lock _lock = new();
    private readonly CredentialSource? _own;

    /// <summary>To verify a certificate takes much longer than to verify a signature.</summary>
    private readonly Dictionary<ByteString, Signer> _signers = [];
    private Authorities _authorities;
    private (Credentials? From, AsymmetricAlgorithm? Key) _key;

    /// <summary>The keys of a node. They change with its files.</summary>
    public CertificateKeys(CredentialSource own) => (_own, _authorities) = (own, own.Recent.Authorities);

    /// <summary>Keys that only verify.</summary>
    public CertificateKeys(Authorities authorities) => _authorities = authorities;

    /// <inheritdoc/>
    public bool CanSign => _own is not null;

    /// <summary>Whether a signature so far needed a retired CA.</summary>
    public bool HasSeenRetired { get; private set; }

    /// <inheritdoc/>
    public SignedHead Sign(Head head)
    {
        var credentials = _own!.Recent;
        var certificate = credentials.Own.TargetCertificate;
        lock (_lock)
        {
            if (_key.From != credentials)
                _key = (credentials, (AsymmetricAlgorithm?)certificate.GetECDsaPrivateKey() ?? certificate.GetRSAPrivateKey());
            var signature = _key.Key is RSA rsa
                ? rsa.SignData(head.ToBytes(), Sha, RSASignaturePadding.Pkcs1)
                : ((ECDsa)_key.Key!).SignData(head.ToBytes(), Sha, Der);
            return new SignedHead(head, certificate.RawDataMemory, signature);
        }
    }

    /// <inheritdoc/>
    public SignatureCheck Verify(SignedHead signed)
    {
        try
        {
            lock (_lock)
            {
                if (SignerOf(UnsafeByteOperations.UnsafeWrap(signed.Certificate)) is not { } signer)
                    return SignatureCheck.UnknownIssuer;
                if (signer.Name.Kind != PeerKind.Node || signer.Name.Name != signed.Head.Signer.Value || !signer.Made(signed))
                    return SignatureCheck.Forged;
                HasSeenRetired |= signer.IsRetired;
                return signer.IsRetired ? SignatureCheck.Retired : SignatureCheck.Valid;
            }
        }
        catch (CryptographicException)
        {
            return SignatureCheck.Forged;
        }
    }

    private Signer? SignerOf(ByteString bytes)
    {
        if ((_own is null || _own.Recent.Authorities == _authorities) && _signers.TryGetValue(bytes, out var known)) return known;

        // A new certificate may be of a new CA.
        var authorities = _own?.Current().Authorities ?? _authorities;
        if (authorities != _authorities || _signers.Count == MaxSigners) _signers.Clear();
        _authorities = authorities;
        using var certificate = X509CertificateLoader.LoadCertificate(bytes.Span);

        // The loader ignores what follows a certificate, and the node would store and pass on any amount of it.
        if (certificate.RawDataMemory.Length != bytes.Length) throw new CryptographicException("Bytes follow the certificate.");
        if (authorities.SignerOf(certificate, out var isRetired) is not { } name) return null;
        var key = (AsymmetricAlgorithm?)certificate.GetECDsaPublicKey() ?? certificate.GetRSAPublicKey();
        return _signers[bytes] = new Signer(name, key, isRetired);
    }

    private sealed record Signer(PeerName Name, AsymmetricAlgorithm? Key, bool IsRetired)
    {
        public bool Made(SignedHead signed) => Key switch
        {
            ECDsa curve => curve.VerifyData(signed.Head.ToBytes(), signed.Signature.Span, Sha, Der),
            RSA rsa => rsa.VerifyData(signed.Head.ToBytes(), signed.Signature.Span, Sha, RSASignaturePadding.Pkcs1),
            _ => false,
        };
    }
}
