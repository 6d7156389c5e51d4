using System.Text.Json;
using Raft.Host.Tests.Http;
using Raft.Testing.Services;
using Xunit;

namespace Raft.Host.Tests.States;

/// <summary>Searches by the members of a tuple, and by days.</summary>
public sealed class TupleSearchTests(VisitService service) : IClassFixture<VisitService>, IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = service.Url };

    public void Dispose() => _http.Dispose();

    [Theory]
    [InlineData("At&is=2026-02-01", "first noon last")]
    [InlineData("At&atLeast=2026-02-01", "first noon last after")]
    [InlineData("At&atMost=2026-02-01", "before first noon last")]
    [InlineData("At&above=2026-02-01", "after")]
    [InlineData("At&below=2026-02-01", "before")]
    [InlineData("At&is=2026-02-01T01:00%2B01:00", "first")]
    [InlineData("At&above=9999-12-31", "")]
    [InlineData("ByCity&member=City&is=Oslo&member=At&is=2026-02-01", "first last")]
    [InlineData("ByCity&member=At&atMost=2026-02-01&member=City&is=Rome", "noon")]
    [InlineData("ByTime&is=2026-02-01", "first noon last")]
    public async Task A_date_without_a_time_is_the_whole_day_in_UTC(string search, string names)
    {
        await service.VisitAsync();

        var page = await _http.GetFromJsonAsync<JsonElement>($"/raft/api/kinds/Visit/search?index={search}");

        Assert.Equal(names, string.Join(' ', page.GetProperty("actors").EnumerateArray().Select(one => one.GetProperty("name"))));
    }

    [Theory]
    [InlineData("ByCity&member=At&atLeast=2026-05-05", "a condition on At needs exactly one value of City.")]
    [InlineData("ByCity&member=At&is=2026-05-05", "a condition on At needs exactly one value of City.")]
    [InlineData("ByCity&member=City&above=A&member=At&is=2026-05-05", "a condition on At needs exactly one value of City.")]
    [InlineData("ByCity&member=City&above=A&member=At&above=2026-05-05", "a condition on At needs exactly one value of City.")]
    [InlineData("ByCity&member=City&is=Oslo&member=City&above=A", "has one value already")]
    [InlineData("ByCity&member=Town&is=Oslo", "has no member 'Town': it has City, At.")]
    [InlineData("ByCity&member=City&is=Oslo&above=2026-05-05", "one member for each condition")]
    [InlineData("ByTime&is=2026-02-01&is=Oslo", "needs exactly one value of At, and a day is a range.")]
    [InlineData("At&is=2026-02-01&above=2026-01-01", "has 1 member")]
    [InlineData("At&in=2026-02-01&in=2026-02-02", "A day is a range")]
    public async Task What_an_index_cannot_do_is_refused(string search, string why)
    {
        using var answer = await _http.GetAsync($"/raft/api/kinds/Visit/count?index={search}");

        Assert.Contains(why, await Problems.DetailOf(answer, 400), StringComparison.Ordinal);
    }
}
