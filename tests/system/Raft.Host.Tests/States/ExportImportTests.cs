using System.Text;
using Raft.Host.Client;
using Raft.Host.Commands.Operating;
using Raft.Host.Tests.Commands;
using Raft.Testing.Services;
using Xunit;

namespace Raft.Host.Tests.States;

/// <summary><c>raft export</c> and <c>raft import</c>.</summary>
[Collection(OrdersTestGroup.Name)]
public sealed class ExportImportTests(OrderService service) : IDisposable
{
    /// <summary>Enough empty lines to put the next line into another batch.</summary>
    private static readonly string Gap = new('\n', 2500);

    private readonly TempFolder _folder = new();

    private string Orders => Path.Join(_folder.Path, "orders.jsonl");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_export_is_imported_as_it_was_and_overwrites_actors_only_on_request()
    {
        await service.PlaceAsync("e1", "Zoë\t😀", 1, "one\ntwo", new string('ü', 20_000));
        await service.PlaceAsync("e2", null, 2);
        Assert.Equal(
            $"{Orders} holds 2 actors, without reminders or messages.\n", await DoAsync("export", Orders, "--prefix", "e"));
        await service.PlaceAsync("e1", "bob", 3, "later");

        Assert.Matches("^2 actors: 0 stored, 2 skipped", await DoAsync("import", Orders));
        Assert.Matches("^2 actors can be imported", await DoAsync("import", Orders, "--replace", "--dry-run"));
        Assert.Matches("bob", await DoAsync("export", "-", "--prefix", "e"));
        Assert.Equal("{\"actors\":2,\"stored\":2,\"skipped\":0}\n", await DoAsync("import", Orders, "--replace", "--json"));
        Assert.Equal(await File.ReadAllTextAsync(Orders), await DoAsync("export", "-", "--prefix", "e"));
        Assert.Matches("^[^\n]+\"e2\"[^\n]+\n$", await DoAsync("export", "-", "--prefix", "e", "--after", "e1"));
    }

    [Fact]
    public async Task An_export_overwrites_no_file()
    {
        await File.WriteAllTextAsync(Orders, "mine");

        (await RunAsync([], "export", Orders)).EndedWith(ExitCode.BadUsage);

        Assert.Equal("mine", await File.ReadAllTextAsync(Orders));
    }

    [Fact]
    public async Task An_export_whose_second_page_fails_leaves_no_file_and_says_where_its_output_ends()
    {
        using var stuck = new StrangeServer(
            "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nConnection: close\r\n\r\n"
            + """{"lines":["[\t]"],"next":"a"}""");

        await CommandLine.ExpectAsync(ExitCode.Failed, ["export", "Order", Orders, "--node", stuck.Address]);
        var printed = await CommandLine.ExpectAsync(ExitCode.Failed, ["export", "Order", "-", "--node", stuck.Address]);

        Assert.Empty(Directory.GetFiles(_folder.Path));
        Assert.StartsWith("[\t]\nraft: the export is incomplete, and ends with 'a'", printed, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16LE")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public async Task A_file_from_Windows_is_imported(string name)
    {
        var text = $"\uFEFF{LineOf($"{name}1")}\r\n \r\n{Gap}{LineOf($"{name}2")}";

        (await RunAsync(Encoding.GetEncoding(name).GetBytes(text), "import", "-")).EndedWith(ExitCode.Done);

        Assert.Equal("2\n", await DoAsync("kinds", "--prefix", name, "--by", "Customer", "--is", "Zoë😀", "--count"));
    }

    [Theory]
    [InlineData("""{"state":{},"Name":"\u0062ad"}""", "lines 1 and 2501 both have the name 'bad'")]
    [InlineData("""{"name":"bad2","state":{"Totl":1}}""", "Line 2501 can't be imported.*Totl")]
    [InlineData("""{"name":"bad2","sta""", "Line 2501 can't be imported")]
    [InlineData("""{"name":"badé","state":{}}""", "Line 2501 is not UTF-8")]
    public async Task A_wrong_line_in_a_later_batch_keeps_all_lines_out(string last, string why)
    {
        byte[] input = [.. Encoding.UTF8.GetBytes(LineOf("bad") + Gap), .. Encoding.Latin1.GetBytes(last)];

        var run = await RunAsync(input, "import", "-");

        Assert.Matches($"^raft: {why}.* Nothing was changed.\n$", run.EndedWith(ExitCode.Failed).Error);
        Assert.Equal("0\n", await DoAsync("kinds", "--prefix", "bad", "--count"));
    }

    [Fact]
    public async Task Half_a_character_of_UTF16_is_refused()
    {
        var run = await RunAsync([.. Encoding.Unicode.GetBytes($"\uFEFF{LineOf("half")}\n"), 0x7B], "import", "-");

        Assert.Matches("not in the encoding", run.EndedWith(ExitCode.Failed).Error);
    }

    [Fact]
    public async Task A_lone_surrogate_of_UTF16_is_not_stored_as_a_replacement_character()
    {
        var halves = $"\uFEFF{LineOf("lone?")}".Split('?').Select(Encoding.Unicode.GetBytes).ToArray();

        var run = await RunAsync([.. halves[0], 0x00, 0xd8, .. halves[1]], "import", "-");

        Assert.Matches("not in the encoding", run.EndedWith(ExitCode.Failed).Error);
    }

    [Fact]
    public async Task A_byte_order_mark_within_the_input_is_refused_with_its_line()
    {
        var run = await RunAsync(Encoding.UTF8.GetBytes($"{LineOf("joined1")}\n\uFEFF{LineOf("joined2")}"), "import", "-");

        Assert.Matches("Line 2 can't be imported", run.EndedWith(ExitCode.Failed).Error);
    }

    [Theory]
    [InlineData("007", "7")]
    [InlineData("0f8fad5b-d9cb-469f-a165-70867728950e", "0F8FAD5BD9CB469FA16570867728950E")]
    public async Task The_service_decides_whether_two_spellings_are_one_actor(string one, string other)
    {
        var names = new ImportNames();
        names.Add(1, Encoding.UTF8.GetBytes(LineOf(one)));
        names.Add(2, Encoding.UTF8.GetBytes(LineOf(other)));

        var run = await RunAsync(Encoding.UTF8.GetBytes(LineOf(one) + Gap + LineOf(other)), "import", "-");

        Assert.Equal((1, 2), names.Alike);
        Assert.Equal("2 actors: 2 stored, 0 skipped.\n", run.Output);
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task Thousands_of_actors_and_a_state_of_60_MiB_go_in_and_out()
    {
        var notes = string.Join(',', Enumerable.Repeat($"\"{new string('x', 60 * 1024)}\"", 1024));
        var large = $$$"""{"name":"many2-large","state":{"Notes":[{{{notes}}}]}}""";
        await File.WriteAllLinesAsync(Orders, Enumerable.Range(0, 5000).Select(i => LineOf($"many{i}")).Prepend(large));

        Assert.Matches("^5001 actors: 5001 stored", await DoAsync("import", Orders));
        Assert.Matches("holds 5001 actors", await DoAsync("export", $"{Orders}.out", "--prefix", "many"));
        Assert.InRange(new FileInfo($"{Orders}.out").Length, 60 << 20, 61 << 20);
    }

    private static string LineOf(string name) => $$$"""{"name":"{{{name}}}","state":{"Customer":"Zoë😀"}}""";

    private async Task<string> DoAsync(string command, params string[] args) =>
        (await RunAsync([], command, args)).EndedWith(ExitCode.Done).Output;

    private Task<CommandRun> RunAsync(byte[] input, string command, params string[] args) =>
        CommandLine.RunAsync(input, [command, "Order", .. args, "--node", $"{service.Url}ops"]);
}
