using Raft.Actors.Clients;
using Raft.Hosting;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Showcase.Chat;

/// <summary>A console program that is not a node: it stores nothing, and talks to whichever node leads.</summary>
internal static class ChatConsole
{
    public static async Task<int> RunAsync(string room, string name, IEnumerable<string> nodes, string data)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Configuration["Raft:Name"] = builder.Configuration["Raft:Actors:Name"] = "showcase";
        builder.Configuration["Raft:Contacts"] = string.Join(',', nodes);
        builder.Configuration["Raft:Data"] = Path.GetFullPath(data);
        using var host = builder.UseRaft().Build();
        await host.StartAsync();
        var stop = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        try
        {
            var chat = host.Services.GetRequiredService<IActorClient>().Get<IRoom>(room);
            await await Task.WhenAny(ListenAsync(chat, stop), Task.Run(() => TalkAsync(chat, name), stop));
            return 0;
        }
        catch (Exception e) when (e is RaftClientException or ActorRefusedException or EventsLostException)
        {
            Console.Error.WriteLine(e.Message);
            return 1;
        }
        catch (OperationCanceledException)
        {
            return 0;
        }
        finally
        {
            await host.StopAsync(CancellationToken.None);
        }
    }

    /// <summary>The position belongs to the answer, so no line is lost or shown twice between the two steps.</summary>
    private static async Task ListenAsync(IRoom room, CancellationToken stop)
    {
        var (recent, position) = await room.ReadAsync(one => one.GetRecent(), stop);
        foreach (var said in recent) Show(said);
        await foreach (var (said, _) in room.WatchAsync<Said>(after: position, stop)) Show(said);
    }

    private static async Task TalkAsync(IRoom room, string name)
    {
        while (Console.ReadLine() is { } text)
        {
            try
            {
                await room.Say(name, text);
            }
            catch (ActorRefusedException e)
            {
                Console.Error.WriteLine(e.Message);
            }
        }
    }

    private static void Show(Said said) => Console.WriteLine($"{said.At.ToLocalTime():HH:mm} {said.Name}: {said.Text}");
}
