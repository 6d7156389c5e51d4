using System.Runtime.InteropServices;

namespace Raft.Hosting.Tests.Desk;

/// <summary>A service of two projects under <c>dotnet watch</c>, with the libraries and the build file of this build.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class WatchTests : IDisposable
{
    private const string Model = "public sealed class Added { public int Count { get; set; } /*Event*/ }";

    private const string Program = """
        [assembly: System.Reflection.Metadata.MetadataUpdateHandler(typeof(Early))]

        var app = WebApplication.CreateBuilder(args).UseRaft().Build();
        Early.Cart = () => app.Services.GetRequiredService<IActorClient>().Get<ICart>("ann");
        app.MapGet("/add", () => Early.AddAsync());
        app.MapGet("/process", () => Environment.ProcessId);
        app.Run();

        public interface ICart : IActor { Task<string> Add(int by); }

        public sealed class CartState { public int Count { get; set; } /*State*/ }

        public sealed class Cart : ReplicatedActor<CartState>, ICart
        {
            public async Task<string> Add(int by)
            {
                Context.Publish(new Added { Count = State.Count += by });
                return $"count {State.Count}";
            }
        }

        // Hot reload calls this when the new code runs already, and before it tells the library.
        public static class Early
        {
            public static Func<ICart> Cart = null!;

            public static void ClearCache(Type[]? types) =>
                File.WriteAllText("../early", Task.Run(AddAsync).GetAwaiter().GetResult());

            public static async Task<string> AddAsync()
            {
                try { return await Cart().Add(1); }
                catch (Exception e) { return e.Message; }
            }
        }
        """;

    private const string Searched = """
        using Raft.ReplicatedActors.Projections;
        using Raft.ReplicatedActors.Search;

        [assembly: System.Reflection.Metadata.MetadataUpdateHandler(typeof(Early))]

        var app = WebApplication.CreateBuilder(args).UseRaft(raft => raft.AddActors(actors => actors
            .PlaceBy<Cart>(name => name.Split("/")[0])
            .Project<Cart, CartState>("copy", _ => new Copy()))).Build();
        Early.Actors = () => app.Services.GetRequiredService<IActorClient>();
        app.MapGet("/add", () => Early.AddAsync());
        app.MapGet("/sum", () => Early.TryAsync(
            async () => await Early.Actors().States<ICart, CartState>().By(cart => cart.Total).SumAsync()));
        app.MapGet("/process", () => Environment.ProcessId);
        app.MapGet("/other", () => "before");
        app.Run();

        public interface ICart : IActor { Task<int> Add(); }

        public sealed class CartState
        {
            public int Count { get; set; }
            [Indexed] public int Total => Weighted(Count) + 0;
            public string Label => "label";
            private static int Weighted(int count) => count * 10;
        }

        public sealed class Cart : ReplicatedActor<CartState>, ICart { public async Task<int> Add() => ++State.Count; }

        public sealed class Copy : IProjection<CartState>
        {
            public async Task ApplyAsync(IReadOnlyList<StateChange<CartState>> changes, long version, CancellationToken stop) { }
            public async Task RemoveOlderAsync(long version, CancellationToken stop) { }
            public async Task<long?> GetVersionAsync(CancellationToken stop) => null;
        }

        public static class Early
        {
            public static Func<IActorClient> Actors = null!;

            public static void ClearCache(Type[]? types) =>
                File.WriteAllText("../early", Task.Run(AddAsync).GetAwaiter().GetResult());

            public static Task<string> AddAsync() => TryAsync(async () => await Actors().Get<ICart>("ann").Add());

            public static async Task<string> TryAsync(Func<Task<object>> call)
            {
                try { return $"{await call()}"; }
                catch (Exception e) { return e.Message; }
            }
        }
        """;

    private readonly TempFolder _root = new();
    private readonly HttpClient _http = new() { BaseAddress = new Uri($"http://127.0.0.1:{RaftProcess.FreePorts(1)}") };

    public void Dispose()
    {
        _http.Dispose();
        _root.Dispose();
    }

    [Fact]
    public async Task A_body_applies_at_once_a_new_member_of_a_state_restarts_and_one_of_an_event_is_refused()
    {
        await using var watch = Start(Program);
        try
        {
            await UntilAsync("/add", "count 1");
            await Eventually.TrueAsync(() => watch.Output.Contains("Waiting for changes", StringComparison.Ordinal));
            var first = await _http.GetStringAsync("/process");

            Edit("App/Program.cs", "$\"count {State.Count}\"", "$\"sum {new[] { 1 }.Sum(one => one * by * State.Count)}\"");
            await Eventually.TrueAsync(() => watch.Output.Contains("changes applied", StringComparison.Ordinal));
            Assert.Equal(("sum 3", first), (await _http.GetStringAsync("/add"), await _http.GetStringAsync("/process")));

            Edit("App/Program.cs", "/*State*/", "public int Total { get; set; }");
            await Eventually.GetAsync(() => GetAsync("/process"), process => process.Length > 0 && process != first);
            await UntilAsync("/add", "sum 4");
            await Eventually.TrueAsync(() => watch.Output.Split("Waiting for changes").Length > 2);

            Edit("Model/Model.cs", "/*Event*/", "public int Total { get; set; } = 5;");
            await Eventually.TrueAsync(() => watch.Output.Split("changes applied").Length > 2);
            const string Restart =
                "Hot reload has changed the members of Added, so restart the application (Ctrl+R in dotnet watch).";
            Assert.Equal(Restart, await File.ReadAllTextAsync(_root.File("early")));
            Assert.Equal(Restart, await _http.GetStringAsync("/add"));
            Assert.DoesNotMatch("dotnet watch.*data/", watch.Output);
        }
        catch (TimeoutException e)
        {
            throw new TimeoutException(watch.Output, e);
        }
        finally
        {
            watch.Kill(withChildren: true);
        }
    }

    [Fact]
    public async Task An_edit_of_the_code_of_an_index_a_key_or_a_projected_state_is_refused_until_a_restart()
    {
        await using var watch = Start(Searched);
        var (starts, edits) = (1, 0);
        try
        {
            await UntilAsync("/add", "1");
            await ApplyAsync("\"before\"", "\"after\"");
            Assert.Equal(("after", "20"), (await GetAsync("/other"), await GetAsync("/sum")));

            await RefuseAsync("count * 10", "count * 100", "the index Cart.Total");
            await RestartAsync("+ 0;", "+ 1;", sum: "201");
            await RefuseAsync("Split(\"/\")", "Split(\":\")", "PlaceBy<Cart>");
            await RestartAsync("+ 1;", "+ 2;", sum: "202");
            await RefuseAsync("\"label\"", "\"title\"", "the projected state of Cart");
        }
        catch (TimeoutException e)
        {
            throw new TimeoutException(watch.Output, e);
        }
        finally
        {
            watch.Kill(withChildren: true);
        }

        async Task ApplyAsync(string old, string edit)
        {
            await Eventually.TrueAsync(() => watch.Output.Split("Waiting for changes").Length > starts);
            Edit("App/Program.cs", old, edit);
            edits++;
            await Eventually.TrueAsync(() => watch.Output.Split("changes applied").Length > edits);
        }

        async Task RefuseAsync(string old, string edit, string subject)
        {
            await ApplyAsync(old, edit);
            string[] answers = [await File.ReadAllTextAsync(_root.File("early")), await GetAsync("/add"), await GetAsync("/sum")];
            Assert.All(answers, answer => Assert.Equal(
                $"Hot reload has changed the code of {subject}, so restart the application (Ctrl+R in dotnet watch).", answer));
        }

        async Task RestartAsync(string old, string edit, string sum)
        {
            var former = await GetAsync("/process");
            Edit("App/Program.cs", old, edit);
            starts++;
            await Eventually.GetAsync(() => GetAsync("/process"), process => process.Length > 0 && process != former);
            await UntilAsync("/sum", sum);
        }
    }

    private ChildProcess Start(string program)
    {
        var (built, generator) = (AppContext.BaseDirectory, Repository.PathOf("src/Raft.Analyzers/bin/Debug/netstandard2.0"));
        const string Properties = "<TargetFramework>net11.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings>"
            + "<Nullable>enable</Nullable>";
        Write("Model/Model.cs", Model);
        Write(
            "Model/Model.csproj", $"""<Project Sdk="Microsoft.NET.Sdk"><PropertyGroup>{Properties}</PropertyGroup></Project>""");
        Write("App/Program.cs", program);

        // Entity Framework keeps sources in such a folder.
        Write("App/Data/Shop.cs", "public static class Shop { public static Type Kind => typeof(Cart); }");
        Write("App/Uses.cs", "public static class Uses { public static Type Kind => Shop.Kind; }");
        Write("App/App.csproj", $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>{Properties}</PropertyGroup>
              <ItemGroup>
                <ProjectReference Include="../Model/Model.csproj" />
                <Reference Include="{built}*.dll" Exclude="{built}*Test*.dll;{built}xunit*.dll;{built}LanguageExt*.dll" />
                <Reference Include="{built}LanguageExt.Core.dll" Aliases="Hidden" />
                <Reference Update="{built}System.Linq.Async.dll" Aliases="Hidden" />
                <None Include="{built}runtimes/{RuntimeInformation.RuntimeIdentifier}/native/*" Link="%(Filename)%(Extension)"
                  CopyToOutputDirectory="PreserveNewest" />
                <Analyzer Include="{generator}/Raft.Analyzers.dll" />
              </ItemGroup>
              <Import Project="{Repository.PathOf("src/Raft.Akka.Hosting/Raft.Akka.Hosting.targets")}" />
            </Project>
            """);
        return new ChildProcess(
            ["dotnet", "watch", "--non-interactive", "--project", _root.File("App")],
            new Dictionary<string, string>
            {
                ["ASPNETCORE_URLS"] = $"{_http.BaseAddress}",
                ["ASPNETCORE_ENVIRONMENT"] = "Development",
                ["DOTNET_WATCH_SUPPRESS_BROWSER_REFRESH"] = "1",
                ["Logging__LogLevel__Microsoft"] = "Warning",
                ["MSBUILDDISABLENODEREUSE"] = "1",
                ["UseSharedCompilation"] = "false",
            });
    }

    private void Write(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_root.File(file))!);
        File.WriteAllText(_root.File(file), text);
    }

    private void Edit(string file, string old, string edit) =>
        Write(file, File.ReadAllText(_root.File(file)).Replace(old, edit, StringComparison.Ordinal));

    private async Task UntilAsync(string path, string expected) =>
        Assert.Equal(expected, await Eventually.GetAsync(() => GetAsync(path), answer => answer.Length > 0));

    /// <returns>Nothing while the service does not listen.</returns>
    private async Task<string> GetAsync(string path)
    {
        try
        {
            return await _http.GetStringAsync(path);
        }
        catch (HttpRequestException)
        {
            return "";
        }
    }
}
