using System.Security.Claims;
using Microsoft.AspNetCore.Http;
using Raft.Hosting.Web;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>The user that the calls of a web request carry.</summary>
public sealed class WebUserTests
{
    [Fact]
    public async Task Looking_for_the_user_leaves_the_context_unchanged_so_that_parallel_calls_can_do_it()
    {
        var http = new DefaultHttpContext();
        var before = http.Features.Revision;

        await WebUser.PassAsync(http, _ => Task.Run(() => Assert.Null(RequestContext.User)));

        Assert.Equal(before, http.Features.Revision);
    }

    [Fact]
    public async Task Work_that_outlives_a_request_keeps_its_user_when_the_server_reuses_the_context()
    {
        var (http, reused) = (new DefaultHttpContext(), new TaskCompletionSource());
        Task<string?>? late = null;
        async Task<string?> NameAsync()
        {
            await reused.Task;
            return RequestContext.User?.Identity?.Name;
        }

        await WebUser.PassAsync(http, _ =>
        {
            (http.User, late) = (UserOf("ann"), NameAsync());
            return Task.CompletedTask;
        });
        http.User = UserOf("bob");
        reused.SetResult();

        Assert.Equal("ann", await late!);
    }

    private static ClaimsPrincipal UserOf(string name) => new(new ClaimsIdentity([new Claim(ClaimTypes.Name, name)], "test"));
}
