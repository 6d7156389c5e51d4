using System.Text.RegularExpressions;

namespace Raft.ReleasedPrograms.Tests;

/// <summary>A program of a release. Its files are in <c>Service/</c> and <c>Service.Tests/</c>, as in the templates.</summary>
internal sealed record FrozenProgram(string Name, Source[] Files, params Run[] Runs);

/// <summary>The programs that the docs of the last release show, with the requests and answers of those docs.</summary>
internal static class Programs
{
    private static readonly Call[] Counter = [new("POST /apples", "200 1"), new("POST /apples", "200 2")];

    private static readonly Call[] Stock =
    [
        new("POST /stock/apples?by=5", """200 {"accepted":true,"count":5}""") { Key = "p1" },
        new("POST /stock/apples?by=5", """200 {"accepted":true,"count":5}""") { Key = "p1" },
        new("POST /stock/apples?by=-7", """409 {"accepted":false,"count":5}"""),
        new("GET /stock/apples", "200 5"),
        new("GET /raft/api/status", """200 {"nodeId":"n…""") { TokenFile = "data/operator/token" },
    ];

    private static readonly Call Status = new("GET /raft/api/status", """200 {"nodeId":"n1"…""");

    /// <summary>The slowest come first, because several are checked at a time.</summary>
    public static FrozenProgram[] Of(FrozenSources release) =>
    [
        new("raft-actors", Template(release, "raft-actors"), Run.InDevelopment(Stock), Run.AsCluster(Stock)),
        new("raft-service", Template(release, "raft-service"), Run.InDevelopment(Stock)),
        Tutorial(release),
        Samples(release),
        new(
            "README.md", [release.Blocks("README.md").Single() with { Path = "Service/Program.cs" }],
            Run.InDevelopment([.. Counter, new("GET /raft/", "200 …<html…")]), Run.InProduction(Counter)),
        new("hosting.md", SavedProgram(release, "docs/hosting.md"), Run.InDevelopment([.. Counter, Status])),
        new("embed.md", SavedProgram(release, "docs/embed.md"), Run.InDevelopment(
            new("POST /A1", "200 true"), new("POST /A1", "200 false"), new("GET /A1", "200 true"))),
        .. Examples(release),
    ];

    private static FrozenProgram Tutorial(FrozenSources release)
    {
        var place = new Call("POST /orders/1?item=apples&count=3", """200 {"status":"Reserved","item":"apples","count":3}""")
        {
            Key = "place-1",
        };
        var template = Template(release, "raft-actors").Where(file => file.Path.StartsWith("Service/", StringComparison.Ordinal))
            .Select(file => file with { Text = file.Text.Replace("RaftApp", "Checkout", StringComparison.Ordinal) });
        return new("tutorial.md", [.. release.Blocks("docs/tutorial.md").UnionBy(template, file => file.Path)], Run.InDevelopment(
            new("POST /stock/apples?by=10", """200 {"accepted":true,"count":10}"""), place, place,
            new("GET /stock/apples", "200 7"),
            new("POST /orders/2?item=apples&count=8", """409 {…"detail":"Only 7 left."…""")));
    }

    /// <summary>The code from which all other pages and the doc comments quote.</summary>
    private static FrozenProgram Samples(FrozenSources release)
    {
        var fragments = release.Blocks("docs/persistence.md").Concat(release.Blocks("docs/distributed-lock.md"));
        var frame = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Fragments.cs.txt"));
        return new("samples",
        [
            .. release.Below("tests/", "Service.Tests/"),
            .. release.Below("examples/Bank/Domain/", "Service.Tests/Bank/"),
            .. release.Below("examples/Seats/Domain/", "Service.Tests/Seats/"),
            new(
                "Service.Tests/Fragments.cs",
                frame.Replace("// SAMPLES", string.Concat(fragments.Select(block => block.Text)), StringComparison.Ordinal)),
        ]);
    }

    private static FrozenProgram[] Examples(FrozenSources release) =>
    [
        Example(
            release, "Bank",
            new("PUT /api/accounts/ann", """20… {"balance":0}"""),
            new("POST /api/accounts/ann/deposits", """200 {"balance":100}""") { Json = """{"amount":100}""", Key = "d1" },
            new("POST /api/accounts/ann/deposits", """200 {"balance":100}""") { Json = """{"amount":100}""", Key = "d1" },
            new("POST /api/accounts/ann/transfers", "409 …ann has only 100.…") { Json = """{"to":"bob","amount":500}""" },
            new("GET /api/accounts/ann", """200 {"name":"ann","balance":100,…""")),
        Example(
            release, "Seats",
            new("PUT /shows/hamlet", """20… {"seats":6}""") { Json = """{"seats":6}""" },
            new("POST /shows/hamlet/bookings", """20… {…"seats":[1,2]}""") { Json = """{"customer":"ann","seats":[1,2]}""" },
            new("POST /shows/hamlet/bookings", "409 …Already taken: 2.…") { Json = """{"customer":"bob","seats":[2,3]}""" },
            Status),
        Example(
            release, "Showcase",
            new("POST /products/tea?count=3", "200 3"),
            new("POST /carts/ann/items?product=tea&count=2", """200 {"product":"tea","count":2,"reservation":1}"""),
            new("POST /carts/bob/items?product=tea&count=2", "409 …Only 1 of tea left.…"),
            new("POST /carts/ann/checkout", """200 [{"product":"tea","count":2,"reservation":1}]""")),
        Example(release, "Carts", CallOfCart("PUT /carts/ann/tea"), CallOfCart("GET /carts/ann")),
        new("examples/Counter", release.Below("examples/Counter/", "Service/")),

        // Its hundred seeds would take too long.
        new("examples/Bank.Simulation", release.Below("examples/Bank.Simulation/", "Service/")),
    ];

    /// <summary>The example gives a cart three seconds, and its readiness says nothing of the shards.</summary>
    private static Call CallOfCart(string request) =>
        new(request, """200 ["tea"]""") { NotYet = "504 …Repeat the request.…" };

    /// <summary>Its settings lose two of their three nodes, to save time.</summary>
    private static FrozenProgram Example(FrozenSources release, string name, params Call[] calls) => new(
        $"examples/{name}",
        [
            .. release.Below($"examples/{name}/", "Service/").Select(file => file.Path == "Service/appsettings.json"
                ? file with { Text = Regex.Replace(file.Text, "\"n[23]\":.*", "") }
                : file),
            .. release.Below("examples/Shared/", "Service/Shared/"),
        ],
        Run.AsExample(calls));

    private static Source[] Template(FrozenSources release, string name) =>
        [.. release.Below($"templates/{name}/", ""), .. release.Below("templates/shared/", "")];

    private static Source[] SavedProgram(FrozenSources release, string page) =>
        [release.Blocks(page).Single(block => block.Path == "Program.cs") with { Path = "Service/Program.cs" }];
}
