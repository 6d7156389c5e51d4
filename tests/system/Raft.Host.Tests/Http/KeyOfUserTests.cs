using System.Security.Claims;
using Microsoft.AspNetCore.Http;
using Raft.Actors.AspNetCore;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary>An application without <c>UseRaft</c> has no request context.</summary>
public sealed class KeyOfUserTests
{
    [Fact]
    public void The_key_of_the_header_knows_the_user_of_its_request_and_equals_any_other_of_its_text()
    {
        Assert.NotEqual(KeyOf("ann").Owner, KeyOf("bob").Owner);
        Assert.Equal(new IdempotencyKey("order"), KeyOf("ann"));
    }

    private static IdempotencyKey KeyOf(string user)
    {
        var http = new DefaultHttpContext { User = new ClaimsPrincipal(new ClaimsIdentity([new("sub", user)], "test")) };
        http.Request.Headers["Idempotency-Key"] = "order";
        return http.Request.GetIdempotencyKey()!.Value;
    }
}
