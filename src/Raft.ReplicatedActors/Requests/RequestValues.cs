using System.Collections.Immutable;
using System.Security.Claims;
using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;
using KeyOwner = Raft.Actors.Protocol.KeyOwner;

namespace Raft.ReplicatedActors.Requests;

/// <summary>The content of a <see cref="RequestContext"/>. Immutable.</summary>
internal sealed class RequestValues
{
    private readonly RequestUser? _user;
    private readonly Func<ClaimsPrincipal?>? _findUser;
    private ByteString? _bytes;

    private RequestValues(
        ImmutableSortedDictionary<string, string> values, RequestUser? user, Func<ClaimsPrincipal?>? findUser) =>
        (Values, _user, _findUser) = (values, user, findUser);

    public static RequestValues Empty { get; } =
        new(ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal), user: null, findUser: null);

    public ImmutableSortedDictionary<string, string> Values { get; }

    /// <summary>Each call returns a new object, so that no change to it reaches another reader.</summary>
    public ClaimsPrincipal? User => StoredUser is { } user ? PrincipalOf(user) : null;

    private RequestUser? StoredUser => _findUser is null ? _user : Store(_findUser());

    /// <summary>Returns what a message has brought; null for nothing.</summary>
    /// <exception cref="InvalidProtocolBufferException">The bytes are not a context.</exception>
    public static RequestValues? Parse(ByteString bytes)
    {
        if (bytes.IsEmpty) return null;
        var stored = StoredRequest.Parser.ParseFrom(bytes);
        var values = Empty.Values.SetItems(stored.Values.Select(one => KeyValuePair.Create(one.Key, one.Value)));
        return new RequestValues(values, stored.User, findUser: null) { _bytes = bytes };
    }

    /// <exception cref="ArgumentException">The result is too large.</exception>
    public RequestValues WithValues(ImmutableSortedDictionary<string, string> values) => Checked(new(values, _user, _findUser));

    /// <exception cref="ArgumentException">The result is too large.</exception>
    public RequestValues WithUser(ClaimsPrincipal? user) => Checked(new(Values, Store(user), findUser: null));

    public RequestValues WithLateUser(Func<ClaimsPrincipal?> find) => new(Values, user: null, find);

    /// <exception cref="ArgumentException">It is too large.</exception>
    public ByteString ToBytes()
    {
        if (_bytes is { } known) return known;
        var user = StoredUser;
        if (user is null && Values.IsEmpty) return ByteString.Empty;
        var values = Values.Select(one => new RequestValue { Key = one.Key, Value = one.Value });
        var bytes = new StoredRequest { User = user, Values = { values } }.ToByteString();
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

    private static RequestUser? Store(ClaimsPrincipal? user)
    {
        if (user?.Identities.FirstOrDefault(one => one.IsAuthenticated) is not { } identity) return null;
        return new RequestUser
        {
            Authentication = identity.AuthenticationType,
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
}
