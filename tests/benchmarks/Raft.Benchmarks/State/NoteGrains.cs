using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;

namespace Raft.Benchmarks.State;

/// <summary>Items as grains of one silo of Orleans, with their states in PostgreSQL.</summary>
internal sealed class NoteGrains : StoredItems
{
    public const string Name = "Orleans";

    /// <summary>With its default of 15 minutes, Orleans would keep all grains, and exceed the memory.</summary>
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(2);

    private IGrainFactory Grains => field ??= Services.GetRequiredService<IGrainFactory>();

    public override void AddTo(HostApplicationBuilder builder, StatePlace place) => builder.UseOrleans(silo => silo
        .UseLocalhostClustering(place.FirstPort, place.FirstPort + 1)
        .Configure<GrainCollectionOptions>(idle => (idle.CollectionAge, idle.CollectionQuantum) = (IdleTime, IdleTime / 2))
        .AddAdoNetGrainStorageAsDefault(states => (states.Invariant, states.ConnectionString) = ("Npgsql", place.Data)));

    public override Task CreateAsync(int item) => Grains.GetGrain<INoteGrain>(NameOf(item)).RewriteAsync(RandomBytes(NoteBytes));

    public override async Task<bool> ReadAsync(int item) => await Grains.GetGrain<INoteGrain>(NameOf(item)).GetLengthAsync() > 0;

    public override Task DeleteAsync(int item) => Grains.GetGrain<INoteGrain>(NameOf(item)).RewriteAsync([]);
}

internal interface INoteGrain : IGrainWithStringKey
{
    /// <inheritdoc cref="Rewrite"/>
    Task RewriteAsync(byte[] text);

    Task<int> GetLengthAsync();
}

internal sealed class NoteGrain([PersistentState("note")] IPersistentState<NoteGrainState> note) : Grain, INoteGrain
{
    public Task RewriteAsync(byte[] text)
    {
        note.State.Text = text;
        return text.Length == 0 ? note.ClearStateAsync() : note.WriteStateAsync();
    }

    public Task<int> GetLengthAsync() => Task.FromResult(note.State.Text.Length);
}

[GenerateSerializer]
internal sealed class NoteGrainState
{
    [Id(0)]
    public byte[] Text { get; set; } = [];
}
