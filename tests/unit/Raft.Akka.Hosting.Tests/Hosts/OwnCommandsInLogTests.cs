using System.Text;
using System.Text.Json;

namespace Raft.Hosting.Tests.Hosts;

public sealed class OwnCommandsInLogTests : IDisposable
{
    private readonly TempFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task An_administrator_sees_the_beginning_of_each_command_and_all_of_it_on_request()
    {
        var seat = new string('a', 300);
        await using var service = await Service.StartAsync(_root, raft => raft.AddStateMachine<Seats>("seats"));
        await service.Get<IRaftClient<Seats>>().ProposeAsync("balcony");
        await service.Get<IRaftClient<Seats>>().ProposeAsync(seat);

        var log = await service.Http.GetFromJsonAsync<JsonElement>("/raft/api/log?values=true");

        var commands = log.GetProperty("entries").EnumerateArray().Where(one => one.TryGetProperty("value", out _)).ToArray();
        Assert.Equal(["\"balcony\"", $"\"{seat[..199]}…"], commands.Select(one => one.GetProperty("command").GetString()));
        Assert.Equal($"\"{seat}\"", Encoding.UTF8.GetString(commands[1].GetProperty("value").GetBytesFromBase64()));
    }

    [Fact]
    public async Task A_token_that_may_only_read_sees_no_command()
    {
        await using var service = await Service.StartAsync(
            _root, raft => raft.AddStateMachine<Seats>("seats").AddLocks(), "Api:IssueTokens=true");
        await service.Get<IRaftClient<Seats>>().ProposeAsync("balcony");
        using var created = await service.Http.PostAsJsonAsync("/raft/api/tokens", new { name = "ann", role = "read" });
        var token = (await created.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("token").GetString();
        Assert.Contains("balcony", await service.Http.GetStringAsync("/raft/api/log?group=seats"), StringComparison.Ordinal);

        service.Http.DefaultRequestHeaders.Authorization = new("Bearer", token);
        using var answer = await service.Http.GetAsync("/raft/api/log?group=seats");

        Assert.DoesNotContain("balcony", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }
}
