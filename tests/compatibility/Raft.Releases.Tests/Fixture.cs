using System.Formats.Tar;
using System.Globalization;
using System.IO.Compression;
using System.Text.Json;
using Xunit;

namespace Raft.Releases.Tests;

/// <summary>A copy of files that a release wrote, and what the release acknowledged meanwhile.</summary>
internal sealed class Fixture : IDisposable
{
    private readonly TempFolder _root = new();
    private readonly ILookup<string, string[]> _expected;

    public Fixture(string release, string name)
    {
        Release = release;
        using var archive = File.OpenRead(Records.PathOf(release, $"data/{name}.tar.gz"));
        using var tar = new GZipStream(archive, CompressionMode.Decompress);
        TarFile.ExtractToDirectory(tar, Directory.CreateDirectory(Folder).FullName, overwriteFiles: false);
        _expected = File.ReadLines(Records.PathOf(release, $"data/{name}.txt"))
            .Select(line => line.Split(' ')).ToLookup(words => words[0], words => words[1..]);
    }

    public string Release { get; }

    public string Folder => _root.File("data");

    /// <summary>The words of the expectations of one kind; tests/compatibility/releases/README.md lists the kinds.</summary>
    public IEnumerable<string[]> this[string kind] => _expected[kind];

    /// <summary>Compares the key-value store behind an HTTP API with the expectations.</summary>
    public async Task AssertStoreAsync(string url)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri($"{url}/api/") };
        Assert.NotEmpty(this["repeat"]);
        foreach (var write in this["repeat"]) Assert.Equal(write[1], await RepeatAsync(http, write[0], write[2], write[3]));

        var listed = (await GetAsync(http, "kv")).GetProperty("keys").EnumerateArray().Select(key => $"{key.GetProperty("key")}");
        Assert.Equal(this["value"].Select(v => Uri.UnescapeDataString(v[0])).Order(), listed.Order());
        foreach (var value in this["value"])
        {
            using var answer = await http.GetAsync($"kv/{value[0]}");
            var bytes = await answer.Content.ReadAsByteArrayAsync();
            Assert.Equal(
                string.Join(' ', value), $"{value[0]} {answer.Headers.ETag?.Tag.Trim('"')} {Convert.ToBase64String(bytes)}");
        }

        foreach (var cluster in this["cluster"])
            Assert.Equal(cluster[0], (await GetAsync(http, "status")).GetProperty("clusterId").GetString());
    }

    public static int Number(string word) => int.Parse(word, CultureInfo.InvariantCulture);

    public void Dispose() => _root.Dispose();

    private static async Task<JsonElement> GetAsync(HttpClient http, string path) =>
        JsonSerializer.Deserialize<JsonElement>(await http.GetStringAsync(path));

    /// <returns>The revision in the answer.</returns>
    private static async Task<string> RepeatAsync(HttpClient http, string key, string value, string idempotencyKey)
    {
        using var content = new ByteArrayContent(Convert.FromBase64String(value));
        content.Headers.Add("Idempotency-Key", idempotencyKey);
        using var answer = await http.PutAsync($"kv/{key}", content);
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, text);
        return JsonSerializer.Deserialize<JsonElement>(text).GetProperty("revision").ToString();
    }
}
