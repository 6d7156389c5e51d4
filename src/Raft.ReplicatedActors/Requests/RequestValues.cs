using System.Collections.Immutable;
using System.Security.Claims;
using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;
using KeyOwner = Raft.Actors.Protocol.KeyOwner;

namespace Raft.ReplicatedActors.Requests;

/// <summary>The content of a <see cref="RequestContext"/>. Immutable.</summary>
internal sealed class RequestValues
{
    private readonly Caller _caller;
    private readonly Func<ClaimsPrincipal?>? _findUser;
    private ByteString? _bytes;

    private RequestValues(ImmutableSortedDictionary<string, string> values, Caller caller, Func<ClaimsPrincipal?>? findUser) =>
        (Values, _caller, _findUser) = (values, caller, findUser);

    public static RequestValues Empty { get; } =
        new(ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal), caller: default, findUser: null);

    public ImmutableSortedDictionary<string, string> Values { get; }

    /// <summary>Each call returns a new object, so that no change to it reaches another reader.</summary>
    public ClaimsPrincipal? User => Stored.User is { } user ? PrincipalOf(user) : null;

    /// <summary>The owner of the idempotency keys that are used in this context; null for none.</summary>
    public string? Owner => Stored.Owner ?? KeyOwner.Of(User);

    private Caller Stored => _findUser is null ? _caller : CallerOf(_findUser());

    /// <summary>Returns what a message has brought; null for nothing.</summary>
    /// <exception cref="InvalidProtocolBufferException">The bytes are not a context.</exception>
    public static RequestValues? Parse(ByteString bytes)
    {
        if (bytes.IsEmpty) return null;
        var stored = StoredRequest.Parser.ParseFrom(bytes);
        var values = Empty.Values.SetItems(stored.Values.Select(one => KeyValuePair.Create(one.Key, one.Value)));
        var caller = new Caller(stored.User, stored.KeyOwner is "" ? null : stored.KeyOwner);
        return new RequestValues(values, caller, findUser: null) { _bytes = bytes };
    }

    /// <exception cref="ArgumentException">The result is too large.</exception>
    public RequestValues WithValues(ImmutableSortedDictionary<string, string> values) => Checked(new(values, _caller, _findUser));

    /// <exception cref="ArgumentException">The result is too large.</exception>
    public RequestValues WithUser(ClaimsPrincipal? user) => Checked(new(Values, CallerOf(user), findUser: null));

    public RequestValues WithLateUser(Func<ClaimsPrincipal?> find) => new(Values, caller: default, find);

    /// <exception cref="ArgumentException">It is too large.</exception>
    public ByteString ToBytes()
    {
        if (_bytes is { } known) return known;
        var (user, owner) = Stored;
        if (user is null && owner is null && Values.IsEmpty) return ByteString.Empty;
        var values = Values.Select(one => new RequestValue { Key = one.Key, Value = one.Value });
        var bytes = new StoredRequest { User = user, KeyOwner = owner ?? "", Values = { values } }.ToByteString();
        if (bytes.Length > RequestContext.MaxBytes)
            throw new ArgumentException(
                $"The request context would have {bytes.Length} bytes, of which the user has {user?.CalculateSize() ?? 0}, "
                + $"and its limit is {RequestContext.MaxBytes}. Pass large values as arguments, or set a User with fewer roles.");
        return _findUser is null ? _bytes = bytes : bytes;
    }

    private static RequestValues Checked(RequestValues values)
    {
        _ = values.ToBytes();
        return values;
    }

    private static Caller CallerOf(ClaimsPrincipal? user) =>
        new(Store(user), user?.Identities.ToArray() is [{ IsAuthenticated: true }] ? null : KeyOwner.Of(user));

    private static RequestUser? Store(ClaimsPrincipal? user)
    {
        if (user?.Identities.FirstOrDefault(one => one.IsAuthenticated) is not { } identity) return null;
        return new RequestUser
        {
            // A GenericIdentity is authenticated without a type, which its copy would not be.
            Authentication = identity.AuthenticationType is { Length: > 0 } type ? type : identity.GetType().Name,
            Name = identity.Name ?? "",
            Id = KeyOwner.IdOf(identity) ?? "",
            Issuer = KeyOwner.IssuerOf(identity),
            Roles = { user.Identities.SelectMany(one => one.FindAll(one.RoleClaimType)).Select(role => role.Value).Distinct() },
        };
    }

    private static ClaimsPrincipal PrincipalOf(RequestUser user)
    {
        var claims = user.Roles.Select(role => new Claim(ClaimTypes.Role, role))
            .Prepend(new Claim(ClaimTypes.NameIdentifier, user.Id, ClaimValueTypes.String, user.Issuer))
            .Prepend(new Claim(ClaimTypes.Name, user.Name, ClaimValueTypes.String, user.Issuer));
        return new ClaimsPrincipal(new ClaimsIdentity(claims.Where(claim => claim.Value.Length > 0), user.Authentication));
    }

    /// <param name="User">The first authenticated identity, with the roles of all.</param>
    /// <param name="Owner">Null if it follows from that.</param>
    private readonly record struct Caller(RequestUser? User, string? Owner);
}
