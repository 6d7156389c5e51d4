using System.Text;
using System.Text.RegularExpressions;

namespace Raft.ReleasedPrograms.Tests;

/// <summary>A request of the docs.</summary>
/// <param name="Request">The method and the path.</param>
/// <param name="Answer">The status and the body, with "…" for any text.</param>
internal sealed record Call(string Request, string Answer)
{
    public string? Json { get; init; }

    /// <summary>The idempotency key.</summary>
    public string? Key { get; init; }

    public string? TokenFile { get; init; }

    /// <summary>The answer with which the program asks for the same request again.</summary>
    public string? NotYet { get; init; }

    /// <returns>What is wrong with the answer; null for nothing.</returns>
    public async Task<string?> CheckAsync(HttpClient http, string url, ProgramFolder folder)
    {
        if (TokenFile is not null && !File.Exists(folder.PathOf(TokenFile))) return $"{Request} has no token in {TokenFile}";
        var answer = await Eventually.GetAsync(() => SendAsync(http, url, folder), one => !AsksAgain(one));
        return Matches(answer, Answer) ? null : $"{Request} answers {answer} instead of {Answer}";
    }

    private static bool Matches(string answer, string expected) =>
        Regex.IsMatch(answer, $"(?s)^{string.Join(".*", expected.Split('…').Select(Regex.Escape))}$");

    private bool AsksAgain(string answer) => NotYet is not null && Matches(answer, NotYet);

    private async Task<string> SendAsync(HttpClient http, string url, ProgramFolder folder)
    {
        var words = Request.Split(' ');
        using var request = new HttpRequestMessage(HttpMethod.Parse(words[0]), url + words[1]);
        if (Json is not null) request.Content = new StringContent(Json, Encoding.UTF8, "application/json");
        if (Key is not null) request.Headers.Add("Idempotency-Key", Key);
        if (TokenFile is not null)
            request.Headers.Authorization = new("Bearer", (await File.ReadAllTextAsync(folder.PathOf(TokenFile))).Trim());

        using var response = await http.SendAsync(request);
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
    }
}
