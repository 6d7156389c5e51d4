using System.Net;
using Xunit;

namespace Raft.ReleasedPrograms.Tests;

/// <summary>Which answer of a program counts.</summary>
public sealed class CallTests
{
    [Theory]
    [InlineData("504 Repeat…", null, "504 Repeat it.", "504 Repeat it.", "200 tea")]
    [InlineData("504 Repeat…", "GET /cart answers 200 jam instead of 200 tea", "504 Repeat it.", "200 jam", "200 tea")]
    [InlineData("504 Repeat…", "GET /cart answers 504 Lost. instead of 200 tea", "504 Lost.", "200 tea")]
    [InlineData(null, "GET /cart answers 504 Repeat it. instead of 200 tea", "504 Repeat it.", "200 tea")]
    public async Task The_first_answer_counts_that_does_not_ask_for_the_request_again(
        string? notYet, string? problem, params string[] answers)
    {
        using var folder = new ProgramFolder(new FrozenProgram("cart", []), [], []);
        using var program = new ScriptedProgram(new Queue<string>(answers));
        using var http = new HttpClient(program);

        Assert.Equal(problem, await new Call("GET /cart", "200 tea") { NotYet = notYet }.CheckAsync(http, "http://shop", folder));
    }

    private sealed class ScriptedProgram(Queue<string> answers) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var parts = answers.Dequeue().Split(' ', 2);
            return Task.FromResult(
                new HttpResponseMessage(Enum.Parse<HttpStatusCode>(parts[0])) { Content = new StringContent(parts[1]) });
        }
    }
}
