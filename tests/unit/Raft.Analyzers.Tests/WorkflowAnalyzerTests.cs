using System.Collections.Immutable;
using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Raft.Analyzers.Generators;
using Raft.Analyzers.Workflows;
using Xunit;

namespace Raft.Analyzers.Tests;

public sealed class WorkflowAnalyzerTests
{
    private const string Prelude = """
        using System;
        using System.Collections.Generic;
        using System.Collections.Immutable;
        using System.Diagnostics;
        using System.IO;
        using System.Linq;
        using System.Net.Http;
        using System.Threading;
        using System.Threading.Tasks;
        using Microsoft.Extensions.Logging;
        using Microsoft.Extensions.Options;
        using Raft.ReplicatedActors;
        using Raft.ReplicatedActors.Typed;
        using Raft.ReplicatedActors.Workflows;

        interface IStock : IActor { Task<int> Take(long count); Task Put(long count); Task Note(object what); }
        interface IPay { Task<string> Charge(object what); int Fee(int total); DateTime Today(); List<string> Rows { get; } }
        class Pay(HttpClient http) : IPay
        {
            public async Task<string> Charge(object what) => await http.GetStringAsync($"{Guid.NewGuid()}").ConfigureAwait(false);
            public int Fee(int total) => total / 10;
            public DateTime Today() => DateTime.UtcNow;
            public List<string> Rows { get; } = [];
        }
        class Settings { public int Limit { get; set; } public TimeSpan Grace { get; set; } }
        class Order
        {
            public int Count { get; set; }
            public int Price => 2 * Count;
            public void Halve() => Count /= 2;
            public void Clear() => Items = null;
            public IStock Stock { get; set; }
            public List<string> Items { get; set; }
            public Dictionary<string, int> Lines { get; set; }
            public ImmutableHashSet<string> Tags { get; set; }
        }
        class Stamped { public Guid Id { get; set; } = Guid.NewGuid(); }
        class Child : Workflow<int, int> { protected override async Task<int> Run(int input) => input; }

        """;

    [Theory]
    [InlineData("await stock.Take(DateTime.UtcNow.Ticks);", "workflow's UtcNow")]
    [InlineData("if (time.GetUtcNow().Hour > 8) await stock.Take(1);", "workflow's UtcNow")]
    [InlineData("await DelayUntil(TimeProvider.System.GetUtcNow());", "workflow's UtcNow")]
    [InlineData("await stock.Note(pay.Today());", "workflow's UtcNow")]
    [InlineData("return DateTime.UtcNow.Day;", "workflow's UtcNow")]
    [InlineData("Undo(() => stock.Put(DateTime.UtcNow.Ticks));", "workflow's UtcNow")]
    [InlineData("await stock.Note(_at);", "workflow's UtcNow", "readonly DateTime _at = DateTime.UtcNow;")]
    [InlineData("await stock.Note(At);", "workflow's UtcNow", "static readonly DateTime At = DateTime.UtcNow;")]
    [InlineData("await Step(\"a\", (k, t) => pay.Charge(Now()));", null, "static DateTime Now() => DateTime.UtcNow;")]
    [InlineData("var id = Guid.NewGuid(); await Step(\"a\", (k, t) => pay.Charge(id));", "workflow's NewGuid(name)")]
    [InlineData("await stock.Note(new Stamped());", "workflow's NewGuid(name)")]
    [InlineData("await stock.Take(Random.Shared.Next());", "draw it in a Step")]
    [InlineData("await stock.Take(Id.GetHashCode());", "XxHash3")]
    [InlineData("foreach (var tag in order.Tags) await stock.Note(tag);", "sort first")]
    [InlineData("await Task.WhenAll(order.Tags.Select(tag => Step(\"a\", tag, (k, t) => pay.Charge(tag))));", "sort first")]
    [InlineData("await stock.Note(order.Tags.ToList());", "sort first")]
    [InlineData("if (order.Count > options.Value.Limit) await stock.Take(1);", "read it in a Step")]
    [InlineData("await stock.Note(Environment.MachineName);", "read it in a Step")]
    public Task A_value_that_a_replay_would_not_repeat_is_an_error(string body, string? remedy, string members = "") =>
        ExpectAsync("RAFT030", remedy, body, members);

    [Theory]
    [InlineData("await Task.Delay(5);", "workflow's Delay")]
    [InlineData("await Task.Delay(TimeSpan.FromDays(1), time);", "workflow's Delay")]
    [InlineData("Thread.Sleep(5);", "workflow's Delay")]
    [InlineData("await Pause();", "workflow's Delay", "static async Task Pause() => await Task.Delay(5);")]
    [InlineData("Undo(() => Task.Delay(5));", "workflow's Delay")]
    [InlineData("await Task.Run(() => 1);", "Task.WhenAll")]
    [InlineData("new Thread(() => { }).Start();", "Task.WhenAll")]
    [InlineData("await Parallel.ForEachAsync(order.Items, async (item, _) => await stock.Note(item));", "Task.WhenAll")]
    [InlineData("await stock.Take(1).ConfigureAwait(false);", "remove it")]
    [InlineData("await stock.Put(1).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);", "remove it")]
    [InlineData("stock.Put(1).Wait();", "await it")]
    [InlineData("return stock.Take(1).Result;", "await it")]
    [InlineData("var taken = stock.Take(1); return taken.GetAwaiter().GetResult();", "await it")]
    [InlineData("await Task.WhenAny(Receive<Order>(), Delay(TimeSpan.FromDays(1)));", "timeout of Receive")]
    [InlineData("await foreach (var one in Task.WhenEach(stock.Take(1), stock.Take(2))) { }", "timeout of Receive")]
    [InlineData("await Receive<Order>().WaitAsync(TimeSpan.FromDays(1));", "timeout of Receive")]
    [InlineData("var stop = Receive<Order>(); await stock.Take(1); if (stop.IsCompleted) await stop;", "timeout of Receive")]
    [InlineData("File.WriteAllText(\"a\", \"b\");", "into a Step")]
    [InlineData("await new HttpClient().GetStringAsync(\"a\");", "into a Step")]
    [InlineData("await pay.Charge(1);", "into a Step")]
    [InlineData("await _pay.Charge(1);", "into a Step", "readonly IPay _pay = pay;")]
    [InlineData("await Use(pay);", "into a Step", "static Task Use(IPay given) => given.Charge(1);")]
    [InlineData("await Task.WhenAll(all.Select(one => one.Charge(1)));", "into a Step")]
    [InlineData("Undo(() => pay.Charge(-1));", "into a Step")]
    [InlineData("var other = client.Get<IStock>(\"b\"); await other.Take(1);", "workflow's Get")]
    [InlineData("await client.GetWorkflow<Child>(\"b\").StartAsync(1);", "workflow's Get")]
    public Task A_wait_that_the_history_would_lack_is_an_error(string body, string remedy, string members = "") =>
        ExpectAsync("RAFT031", remedy, body, members);

    [Theory]
    [InlineData("try { await stock.Take(1); } finally { await stock.Put(1); }")]
    [InlineData("try { await stock.Take(1); } catch { await stock.Put(1); throw; }")]
    [InlineData("try { await stock.Take(1); } catch (Exception) { }")]
    [InlineData("try { await stock.Take(1); } catch (OperationCanceledException) { return 1; }")]
    public Task A_catch_or_finally_that_meets_the_cancellation_is_an_error(string body) =>
        ExpectAsync("RAFT037", "catch only ActorRefusedException", body);

    [Fact]
    public Task An_undo_by_hand_in_the_catch_of_a_refusal_is_an_error() => ExpectAsync(
        "RAFT037",
        "call Undo after the step",
        "try { await stock.Take(1); } catch (ActorRefusedException) { await stock.Put(1); throw; }");

    [Theory]
    [InlineData("try { await stock.Take(1); } catch (ActorRefusedException) { await stock.Put(1); }")]
    [InlineData("try { await stock.Take(1); } catch (Exception) { throw; } finally { order.Count++; }")]
    [InlineData("await Step(\"a\", async (k, t) => { try { await pay.Charge(1); } finally { await pay.Charge(2); } });")]
    public Task Any_other_catch_or_finally_is_allowed(string body) => ExpectAsync("RAFT037", remedy: null, body);

    [Theory]
    [InlineData("while (Id == \"\") { order.Count = await stock.Take(1); Undo(() => stock.Put(order.Count)); }")]
    [InlineData("var all = new List<int>(); var sent = Step(\"a\", (k, t) => pay.Charge(all)); all.Clear(); await sent;")]
    [InlineData("await stock.Take(order.Count); Undo(() => stock.Put(order.Count)); order.Halve();")]
    [InlineData("await stock.Take(order.Price); Undo(() => stock.Put(order.Price)); order.Count = 1;")]
    public Task A_captured_object_that_changes_is_an_error(string body) => ExpectAsync("RAFT035", "copy", body);

    [Theory]
    [InlineData("order.Halve(); await stock.Take(order.Price); Undo(() => stock.Put(order.Price));")]
    [InlineData("await stock.Take(order.Price); Undo(() => stock.Put(order.Price)); order.Clear();")]
    public Task An_earlier_change_of_it_or_one_of_another_member_is_allowed(string body) =>
        ExpectAsync("RAFT035", remedy: null, body);

    [Theory]
    [InlineData("_ = Step(\"a\", (k, t) => pay.Charge(1));")]
    [InlineData("stock.Take(1);")]
    [InlineData("Delay(TimeSpan.FromDays(1)).ConfigureAwait(true);")]
    [InlineData("var signal = Receive<Order>();")]
    [InlineData("ContinueWith(order);")]
    [InlineData("order.Items.ForEach(item => stock.Note(item));")]
    [InlineData("order.Items.ForEach(async item => await stock.Note(item));")]
    [InlineData("Go(); async void Go() => await stock.Take(1);")]
    public Task A_dropped_task_is_an_error(string body) => ExpectAsync("RAFT032", "await it", body);

    [Theory]
    [InlineData("await Step(\"a\", (k, t) => pay.Charge(UtcNow));", "before the step")]
    [InlineData("await Step(\"a\", (k, t) => pay.Charge(NewGuid(k)));", "the step's key")]
    [InlineData("await Step(\"a\", (k, t) => Delay(TimeSpan.FromDays(1)));", "before or after")]
    [InlineData("await Step(\"a\", (k, t) => Get<IStock>(\"b\").Take(1));", "before or after")]
    [InlineData("await Step(\"a\", (k, t) => stock.Take(1));", "before or after")]
    [InlineData("await Step(\"a\", (k, t) => order.Stock.Take(1));", "before or after")]
    [InlineData("var child = GetWorkflow<Child>(\"b\"); await Step(\"a\", (k, t) => child.RunAsync(1));", "before or after")]
    [InlineData("await Step(\"a\", Work);", "before or after", "async Task Work(string k, CancellationToken t) => Undo(null);")]
    public Task A_step_that_uses_its_workflow_is_an_error(string body, string remedy, string members = "") =>
        ExpectAsync("RAFT033", remedy, body, members);

    [Theory]
    [InlineData("var id = \"\"; await Step(\"a\", async (k, t) => { id = await pay.Charge(1); });")]
    [InlineData("var n = 0; await Step(\"a\", async (k, t) => int.TryParse(k, out n));")]
    [InlineData("var ids = new List<string>(); await Step(\"a\", async (k, t) => ids.Add(await pay.Charge(1)));")]
    [InlineData("var ids = new string[1]; await Step(\"a\", async (k, t) => { ids[0] = k; });")]
    [InlineData("await Step(\"a\", async (k, t) => { order.Count = 2; }); await stock.Take(order.Count);")]
    [InlineData("var n = 0; await Step(\"a\", Work); async Task Work(string k, CancellationToken t) => n++;")]
    [InlineData("await Step(\"a\", async (k, t) => Count());", "int _n; void Count() => Interlocked.Increment(ref _n);")]
    [InlineData("await Step(\"a\", async (k, t) => _ids.Add(k));", "readonly List<string> _ids = [];")]
    public Task A_step_that_changes_a_variable_of_its_workflow_is_an_error(string body, string members = "") =>
        ExpectAsync("RAFT034", "return the value from the step", body, members);

    [Theory]
    [InlineData("""
        var tasks = new List<Task>();
        for (var i = 0; i < 3; i++) tasks.Add(Step("a", $"{i}", (k, t) => pay.Charge(i)));
        await Task.WhenAll(tasks);
        """)]
    [InlineData("var i = 0; await Task.WhenAll(order.Items.Select(x => { i++; return Step(x, (k, t) => pay.Charge(i)); }));")]
    [InlineData("var n = 1; var first = Step(\"a\", (k, t) => pay.Charge(n)); n = 2; await first;")]
    [InlineData("var n = await stock.Take(1); Undo(() => stock.Put(n)); n = await stock.Take(2);")]
    [InlineData("var n = 1; Undo(async () => await Step(\"a\", (k, t) => pay.Charge(n))); n = 2;")]
    [InlineData("int n; foreach (var item in order.Items) { n = await stock.Take(1); Undo(() => stock.Put(n)); }")]
    [InlineData("for (var i = 0; i < 3; i++) { await stock.Take(i); Undo(() => stock.Put(i)); }")]
    [InlineData("var n = 1; Note(); n = 2; void Note() => Undo(() => stock.Put(n));")]
    [InlineData("_n = 1; Undo(() => stock.Put(_n)); _n = 2;", "int _n;")]
    public Task A_captured_variable_that_is_assigned_again_is_an_error(string body, string members = "") =>
        ExpectAsync("RAFT035", "into a new variable", body, members);

    [Theory]
    [InlineData("foreach (var x in order.Items) await Step(\"pay\", (k, t) => pay.Charge(x));")]
    [InlineData("foreach (var x in order.Items) await Step(\"pay\", \"x\", (k, t) => pay.Charge(x));")]
    [InlineData("await Task.WhenAll(order.Items.Select(x => Step(\"pay\", (k, t) => pay.Charge(x))));")]
    [InlineData("while (await Step(\"poll\", (k, t) => pay.Charge(1)) is null) await Delay(TimeSpan.FromDays(1));")]
    [InlineData("foreach (var x in order.Items) { await stock.Note(x); Undo(() => Step(\"back\", (k, t) => pay.Charge(x))); }")]
    [InlineData("while (true) { try { await Step(\"a\", (k, t) => pay.Charge(1)); break; } catch (ActorRefusedException) { } }")]
    [InlineData("foreach (var x in order.Items) await One(x);", "Task One(string x) => Step(\"a\", (k, t) => pay.Charge(x));")]
    [InlineData("await Task.WhenAll(order.Items.Select(One)); Task One(string x) => Step(\"a\", (k, t) => pay.Charge(x));")]
    public Task A_step_in_a_loop_needs_an_item(string body, string members = "") =>
        ExpectAsync("RAFT038", "what tells them apart", body, members);

    [Theory]
    [InlineData("foreach (var x in order.Items) await Step(\"pay\", x, (k, t) => pay.Charge(x));")]
    [InlineData("foreach (var x in await Step(\"list\", (k, t) => pay.Charge(1))) await stock.Note(x);")]
    [InlineData("while (true) { if (await stock.Take(1) > 0) { await Step(\"a\", (k, t) => pay.Charge(1)); break; } }")]
    [InlineData("while (true) { if (await stock.Take(1) > 0) return (await Step(\"a\", (k, t) => pay.Charge(1))).Length; }")]
    public Task A_step_that_has_an_item_or_runs_once_is_allowed(string body) => ExpectAsync("RAFT038", remedy: null, body);

    [Theory]
    [InlineData("var a = stock.Take(1); var b = stock.Take(2); await a; await b; Undo(() => stock.Put(2));")]
    [InlineData("var a = stock.Take(1); await stock.Take(2); Undo(() => stock.Put(2)); await a; Undo(() => stock.Put(1));")]
    [InlineData("await Task.WhenAll(stock.Take(1), stock.Take(2)); Undo(() => stock.Put(3));")]
    [InlineData("foreach (var n in await Task.WhenAll(stock.Take(1), stock.Take(2))) Undo(() => stock.Put(n));")]
    [InlineData("foreach (var t in new[] { stock.Take(1), stock.Take(2) }) { var n = await t; Undo(() => stock.Put(n)); }")]
    [InlineData("await Task.WhenAll(stock.Put(1), stock.Put(2)); if (Id == \"\") await stock.Put(1); Undo(() => stock.Put(3));")]
    [InlineData("await Task.WhenAll(stock.Take(1), stock.Take(2)); Note(); void Note() => Undo(() => stock.Put(3));")]
    [InlineData("await Both(); Undo(() => stock.Put(3)); Task Both() => Task.WhenAll(stock.Take(1), stock.Take(2));")]
    [InlineData("await Both(); Undo(() => stock.Put(3)); async Task Both() { await Task.WhenAll(stock.Put(1), stock.Put(2)); }")]
    [InlineData("var a = stock.Take(1); await Keep(a); async Task Keep(Task t) { await t; Undo(() => stock.Put(1)); }")]
    public Task An_undo_after_parallel_steps_is_an_error(string body) => ExpectAsync("RAFT039", "function of its own", body);

    [Theory]
    [InlineData("await Task.WhenAll(order.Items.Select(async x => { await stock.Note(x); Undo(() => stock.Note(x)); }));")]
    [InlineData("var a = One(1); await One(2); await a; async Task One(int n) { await stock.Put(n); Undo(() => stock.Put(n)); }")]
    [InlineData("await stock.Take(1); Undo(() => stock.Put(1)); await Task.WhenAll(order.Items.Select(stock.Note));")]
    [InlineData("await Task.WhenAll(order.Items.Select(stock.Note)); await stock.Take(1); Undo(() => stock.Put(1));")]
    [InlineData("await Task.WhenAll(Keep(stock.Take(1))); async Task Keep(Task t) { await t; Undo(() => stock.Put(1)); }")]
    [InlineData("try { await Task.WhenAll(stock.Take(1), stock.Take(2)); } catch (ActorRefusedException) { throw; }")]
    public Task Parallel_steps_that_undo_themselves_or_need_no_undo_are_allowed(string body) =>
        ExpectAsync("RAFT039", remedy: null, body);

    [Fact]
    public Task A_catch_that_would_hide_the_refusals_of_other_branches_is_an_error() => ExpectAsync(
        "RAFT032",
        "within each branch",
        "try { await Task.WhenAll(stock.Take(1), stock.Take(2)); } catch (ActorRefusedException) { }");

    [Fact]
    public Task A_workflow_waits_only_for_its_own_child() =>
        ExpectAsync("RAFT036", "await RunAsync", "await GetWorkflow<Child>(\"b\").GetResultAsync();");

    [Theory]
    [InlineData("""
        await stock.Take(order.Count + pay.Fee(order.Count));
        Undo(() => stock.Put(order.Count));
        if (await Receive<Order>(TimeSpan.FromDays(3)) is null) throw new ActorRefusedException($"{1.5m} at {UtcNow}");
        var charge = await Step("charge", (key, token) => pay.Charge((Id, Version, Guid.NewGuid(), time.GetUtcNow())));
        Undo(() => Step("refund", (key, token) => pay.Charge(charge)));
        await Task.Yield();
        await stock.Note((NewGuid("a"), new Random(1).Next(), await GetWorkflow<Child>("b").RunAsync(1).ConfigureAwait(true)));
        await GetWorkflow<Child>("c").StartAsync(1);
        try { await stock.Take(Guid.Empty.Version); } catch (ActorRefusedException) { await stock.Put(1); }
        return await ContinueWith(order);
        """)]
    [InlineData("""
        var watch = Stopwatch.StartNew();
        await stock.Take(1);
        if (watch.Elapsed.Days > 1) log.LogWarning("Slow at {Now}", DateTime.UtcNow);
        log.LogInformation("{Time} {Id}", watch.Elapsed, Guid.NewGuid());
        """)]
    [InlineData("""
        await Step("a", async (k, t) =>
        {
            var (rows, n) = (new List<string>(), 0);
            await Task.WhenAny(Task.Delay(5), Task.Run(() => File.ReadAllText("a"))).ConfigureAwait(false);
            foreach (var item in order.Items) rows.Add($"{n++}");
            pay.Rows.Add(await pay.Charge(new Stamped { Id = Guid.NewGuid() }));
            await client.Get<IStock>("b").Take(Twice(1));
            static int Twice(int x) => x *= 2;
        });
        """)]
    [InlineData("var other = client.Get<IStock>(\"b\"); await Step(\"a\", (k, t) => other.Take(1));")]
    [InlineData("var mail = new Order(); await Step(\"a\", (k, t) => { mail.Count = 1; return pay.Charge(mail); });")]
    [InlineData("foreach (var (item, n) in order.Lines) { await stock.Take(n); Undo(() => stock.Put(n)); }")]
    [InlineData("foreach (var tag in order.Tags.Order(StringComparer.Ordinal)) await stock.Note((tag, order.Tags.Count));")]
    [InlineData("var a = stock.Take(1); var b = stock.Take(2); await Task.WhenAll(a, b); return a.Result + b.Result;")]
    [InlineData("""
        var tasks = pay.Rows.Select(row => stock.Take(1)).ToList();
        await tasks[0];
        await Task.WhenAll(tasks);
        return tasks.Select(task => task.Result).First();
        """)]
    [InlineData("for (var i = 0; i < 3; i++) await Step(\"a\", $\"{i}\", (k, t) => pay.Charge(i));")]
    [InlineData("var page = \"\"; while (page != null) page = await Step(\"a\", page, (k, t) => pay.Charge(page));")]
    [InlineData("for (var i = 0; i < 3; i++) await Task.WhenAll(order.Items.Select(x => Step(x, (k, t) => pay.Charge(i))));")]
    [InlineData("""
        for (var round = 0; round < 3; round++)
        {
            var tasks = new Task[3];
            for (var i = 0; i < 3; i++) { var own = i; tasks[i] = Step("a", $"{round} {i}", (k, t) => pay.Charge((own, round))); }
            await Task.WhenAll(tasks);
        }
        """)]
    [InlineData("int i; for (i = 0; i < 3; i++) await Send(); Task Send() => Step($\"{i}\", (k, t) => pay.Charge(i));")]
    [InlineData("int n; if (Id == \"\") { n = 1; Undo(() => stock.Put(n)); } else { n = 2; Undo(() => stock.Put(n)); }")]
    [InlineData("var n = 1; if (Id == \"\") { Undo(() => stock.Put(n)); return 1; } n = 2;")]
    [InlineData("int n; try { n = await stock.Take(1); } catch (ActorRefusedException) { n = 0; } Undo(() => stock.Put(n));")]
    [InlineData("Undo(async () => { for (var i = 0; i < 3; i++) await Step($\"{i}\", (k, t) => pay.Charge(i)); });")]
    [InlineData("await Do(() => pay.Charge(DateTime.Now));", "Task<T> Do<T>(Func<Task<T>> f) => Step(\"a\", (k, t) => f());")]
    [InlineData("await Step(\"a\", Work);", "Task Work(string k, CancellationToken t) => Task.Delay(5, t);")]
    [InlineData("Func<string, CancellationToken, Task>[] fs = [(k, t) => pay.Charge(k)]; await Step(\"a\", fs[0]);")]
    [InlineData("await Use(stock); await Step(\"a\", (k, t) => Use(client.Get<IStock>(k)));", "Task Use(IStock s) => s.Put(1);")]
    [InlineData(
        """
        if (await Receive<Order>(_settings.Grace) is null) await Delay(_settings.Grace);
        var limit = await Step("a", async (k, t) => _settings.Limit, new RetryPolicy { MaxAttempts = _settings.Limit });
        if (limit > 1) await Step("b", (k, t) => _http.GetStringAsync("a"));
        """,
        "readonly Settings _settings = options.Value; readonly HttpClient _http = new() { Timeout = options.Value.Grace };")]
    public Task A_correct_workflow_gets_no_diagnostic(string body, string members = "") => ExpectAsync("", null, body, members);

    [Fact]
    public async Task A_constructor_and_a_shared_base_class_are_checked_once() => Assert.Equal(
        ["RAFT030", "RAFT031"],
        (await DiagnosticsAsync("""
            abstract class Base : Workflow<int, int>
            {
                readonly int _day;
                protected Base(IPay pay, Func<DateTime> now) { _day = Read(); _now = now; File.Delete("a"); }
                readonly Func<DateTime> _now;
                int Read() => _now().Day;
                protected override async Task<int> Run(int input) => _day;
            }
            class One(IPay pay) : Base(pay, null);
            class Two(IPay pay) : Base(pay, null);
            """)).Select(one => one.Id).Order());

    [Theory]
    [InlineData("await Context.GetWorkflow<Child>(\"a\").RunAsync(1);", "", "use StartAsync")]
    [InlineData("await Wait(); Task Wait() => client.GetWorkflow<Child>(\"a\").GetResultAsync();", "", "use StartAsync")]
    [InlineData("", "await Context.GetWorkflow<Child>(\"a\").StartAsync(1);", "use a command")]
    [InlineData("", "await Context.GetWorkflow<Child>(\"a\").SignalAsync(1);", "use a command")]
    [InlineData("", "await Context.GetWorkflow<Child>(\"a\").GetStatusAsync();", null)]
    [InlineData("await Context.GetWorkflow<Child>($\"{Guid.NewGuid()}\").StartAsync(await stock.Take(1));", "", null)]
    [InlineData("_ = Context.GetWorkflow<Child>(\"a\").StartAsync(State.Limit);", "", null)]
    [InlineData("try { await stock.Take(1); } finally { await Context.GetWorkflow<Child>(\"a\").CancelAsync(); }", "", null)]
    [InlineData("if (Context.Exists) return; State.Limit = n; await Context.GetWorkflow<Child>(\"a\").StartAsync(n);", "", null)]
    public async Task Only_a_command_may_send_to_a_workflow_and_none_may_wait(string command, string query, string? remedy) =>
        Expect("RAFT036", remedy, await DiagnosticsAsync($$"""
            interface IShop : IActor { Task Buy(int n, IStock stock); [ReadOnly] Task<int> Look(); }
            class Shop(IActorClient client) : ReplicatedActor<Settings>, IShop
            {
                public async Task Buy(int n, IStock stock) { {{command}} }
                public async Task<int> Look() { {{query}} return 1; }
            }
            """));

    [Fact]
    public async Task The_advice_to_use_ConfigureAwait_is_withdrawn_only_in_a_workflow() => Assert.Equal(
        ["Task.Delay(2)"],
        (await DiagnosticsAsync(
            """
            class Flow : Workflow<int> { protected override async Task Run(int n) => Undo(async () => await Task.CompletedTask); }
            class Other { async Task Go() => await Task.Delay(2); }
            """,
            new AwaitAdvice(),
            new HandlerSuppressor()))
        .Select(one => one.Location.SourceTree!.GetText().ToString(one.Location.SourceSpan))
        .Where(text => text.StartsWith("Task.", StringComparison.Ordinal)));

    private static async Task ExpectAsync(string id, string? remedy, string body, string members = "") =>
        Expect(id, remedy, await DiagnosticsAsync($$"""
            class Flow(
                IPay pay, IEnumerable<IPay> all, IActorClient client, TimeProvider time, IOptions<Settings> options, ILogger log)
                : Workflow<Order, int>
            {
                {{members}}
                protected override async Task<int> Run(Order order)
                {
                    var stock = Get<IStock>("a");
                    {{body}}
                    return 0;
                }
            }
            """));

    private static void Expect(string id, string? remedy, Diagnostic[] found)
    {
        Assert.True(found.Length == (remedy is null ? 0 : 1), $"Found: {string.Join("\n", found.AsEnumerable())}");
        if (remedy is null) return;
        Assert.Equal((id, DiagnosticSeverity.Error), (found[0].Id, found[0].Severity));
        Assert.Contains(remedy, found[0].GetMessage(CultureInfo.InvariantCulture), StringComparison.Ordinal);
    }

    /// <summary>Returns what all analyzers report, and the compiler's errors.</summary>
    private static async Task<Diagnostic[]> DiagnosticsAsync(string source, params DiagnosticAnalyzer[] further)
    {
        var compilation = CSharpCompilation.Create(
            "shop",
            [CSharpSyntaxTree.ParseText(Prelude + source)],
            ActorGeneratorTests.References,
            new(OutputKind.DynamicallyLinkedLibrary));
        DiagnosticAnalyzer[] own =
            [new WorkflowAnalyzer(), new ActorInterfaceAnalyzer(), new ReplicatedActorAnalyzer(), new StateMachineAnalyzer()];
        var all = await compilation.WithAnalyzers([.. own, .. further]).GetAllDiagnosticsAsync();
        return
        [
            .. all.Where(one => !one.IsSuppressed
                && (one.Severity == DiagnosticSeverity.Error || !one.Id.StartsWith("CS", StringComparison.Ordinal))),
        ];
    }

#pragma warning disable RS1029, RS1036, RS1038, RS1041, RS2008 // No compiler loads it.

    /// <summary>Reports each await where the SDK's CA2007 does.</summary>
    [DiagnosticAnalyzer(LanguageNames.CSharp)]
    private sealed class AwaitAdvice : DiagnosticAnalyzer
    {
        private static readonly DiagnosticDescriptor Rule =
            new("CA2007", "Await", "Await", "Reliability", DiagnosticSeverity.Warning, isEnabledByDefault: true);

        public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => [Rule];

        public override void Initialize(AnalysisContext context)
        {
            context.EnableConcurrentExecution();
            context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
            context.RegisterOperationAction(
                found => found.ReportDiagnostic(
                    Diagnostic.Create(Rule, found.Operation.ChildOperations.First().Syntax.GetLocation())),
                OperationKind.Await);
        }
    }
}
