using System.Globalization;
using System.Text;
using Raft.Actors.Protocol;
using Raft.Host.Hosting;
using Raft.Host.Tests.Storage;
using Raft.Programs.Configuration;
using Xunit;
using Xunit.Abstractions;

namespace Raft.Host.Tests.Damage;

/// <summary>
/// A journal that something else than its node changed is noticed, or what changed does not matter. Each seed is one damage;
/// <c>DAMAGES=1..2000</c> tries more than the usual ones.
/// </summary>
public sealed class RandomDamageTests(ITestOutputHelper output)
{
    private const string UsualSeeds = "1..180";
    private const string Remedy = "raft members replace n1 NEW";

    [Fact, Trait(Lane.Name, Lane.CI)]
    public Task Any_single_damage_is_harmless_or_noticed() => DamageAsync($"1..{DamageKinds.All(older: "").Count}");

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public Task The_same_holds_for_many_damages_of_each_kind() =>
        DamageAsync(Environment.GetEnvironmentVariable("DAMAGES") ?? UsualSeeds);

    private async Task DamageAsync(string range)
    {
        using var journals = await RecordedJournals.RecordAsync();
        var kinds = DamageKinds.All(journals.Older);
        var seeds = range.Split("..").Select(n => int.Parse(n, CultureInfo.InvariantCulture)).ToArray();
        var outcomes = new List<(string Kind, string Outcome)>();
        var wrong = new List<string>();
        for (var seed = seeds[0]; seed <= seeds[1]; seed++)
        {
            var kind = kinds[seed % kinds.Count];
            using var folder = new TempFolder(isInMemory: true);
            Journals.CopyAsKilled(kind.IsKilled ? journals.Killed : journals.Ended, folder.Path);
            kind.Do(folder.Path, new Random(seed));
            using var damaged = new TempFolder(isInMemory: true);
            Journals.CopyAsKilled(folder.Path, damaged.Path);
            var (outcome, detail) = await StartAsync(folder.Path, journals.Values);
            outcomes.Add((kind.Name, outcome));
            if (outcome == Outcome.Wrong) wrong.Add($"seed {seed}, {kind.Name}: {detail} {Keep(damaged.Path, seed)}");
        }

        foreach (var kind in outcomes.GroupBy(o => o.Kind))
            output.WriteLine($"{kind.Key}: {string.Join(", ", kind.CountBy(o => o.Outcome).Select(c => $"{c.Value} {c.Key}"))}");
        foreach (var one in wrong) output.WriteLine(one);
        Assert.Empty(wrong);
    }

    /// <summary>Starts the node and compares its keys with what was acknowledged.</summary>
    private static async Task<(string Outcome, string Detail)> StartAsync(
        string folder, IReadOnlyDictionary<string, string> values)
    {
        DataFolder data;
        try
        {
            data = DataFolder.Open(folder, new NodeId("n1"));
        }
        catch (StartupException e)
        {
            return Noticed(Outcome.Refused, e.Message);
        }

        if (data.Journal.Loss() is { } loss)
        {
            data.Dispose();
            return (Outcome.Lost, loss);
        }

        await using var node = LoneNode.Start(data);
        if (await node.LeadAsync() is { } halted) return Noticed(Outcome.Halted, halted);
        var keys = await node.Store.ListAsync("", 1000);
        if (!keys.Keys.Select(k => k.Key).ToHashSet().SetEquals(values.Keys)) return (Outcome.Wrong, "other keys");
        foreach (var (key, value) in values)
        {
            var read = await node.Store.GetAsync(key);
            if (Encoding.UTF8.GetString(read.Value!.Value.Span) != value) return (Outcome.Wrong, $"{key} has another value");
        }

        return (Outcome.Harmless, "");
    }

    /// <summary>Keeps a damaged folder as it was before the start: no two recorded journals are equal to the byte.</summary>
    private static string Keep(string damaged, int seed)
    {
        var kept = Path.Combine(Path.GetTempPath(), $"raft-damage-{seed}");
        Journals.CopyAsKilled(damaged, kept);
        return $"The damaged folder is {kept}.";
    }

    private static (string Outcome, string Detail) Noticed(string by, string message) =>
        message.Contains(Remedy, StringComparison.Ordinal) ? (by, message) : (Outcome.Wrong, $"no remedy in: {message}");

    private static class Outcome
    {
        public const string Harmless = "harmless";
        public const string Refused = "noticed at the start";
        public const string Lost = "noticed as a loss";
        public const string Halted = "noticed on reading";
        public const string Wrong = "WRONG";
    }
}
