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

    /// <returns>What is wrong with the answer; null for nothing.</returns>
    public async Task<string?> CheckAsync(HttpClient http, string url, ProgramFolder folder)
    {
        var words = Request.Split(' ');
        using var request = new HttpRequestMessage(HttpMethod.Parse(words[0]), url + words[1]);
        if (Json is not null) request.Content = new StringContent(Json, Encoding.UTF8, "application/json");
        if (Key is not null) request.Headers.Add("Idempotency-Key", Key);
        if (TokenFile is not null)
        {
            if (!File.Exists(folder.PathOf(TokenFile))) return $"{Request} has no token in {TokenFile}";
            request.Headers.Authorization = new("Bearer", (await File.ReadAllTextAsync(folder.PathOf(TokenFile))).Trim());
        }

        using var response = await http.SendAsync(request);
        var answer = $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
        var pattern = $"(?s)^{string.Join(".*", Answer.Split('…').Select(Regex.Escape))}$";
        return Regex.IsMatch(answer, pattern) ? null : $"{Request} answers {answer} instead of {Answer}";
    }
}
