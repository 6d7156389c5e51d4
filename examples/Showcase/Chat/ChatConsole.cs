using Akka.Hosting;
using Raft.Actors.Clients;
using Raft.Actors.Remote;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;

namespace Showcase.Chat;

/// <summary>A console program that is not a node: it stores nothing, and talks to whichever node leads.</summary>
internal static class ChatConsole
{
    public static async Task<int> RunAsync(string room, string name, string[] nodes, string certs)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddAkka("showcase", akka => akka
            .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
            .AddHocon("akka.stdout-loglevel = off", HoconAddMode.Prepend)
            .WithRaftTls(certs, tls => (tls.CreateCertificates, tls.ClientName) = (true, "console"))
            .WithReplicatedActorsClient("showcase", client => client.Contacts = nodes));
        builder.Services.AddReplicatedActors();
        using var host = builder.Build();
        await host.StartAsync();
        var stop = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        try
        {
            var chat = host.Services.GetRequiredService<IActorClient>().Get<Room>(room);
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
    private static async Task ListenAsync(ActorHandle<Room> room, CancellationToken stop)
    {
        var (recent, position) = await room.ReadAsync(new GetRecent(), stop);
        foreach (var said in recent) Show(said);
        await foreach (var (said, _) in room.WatchAsync<Said>(after: position, stop)) Show(said);
    }

    private static async Task TalkAsync(ActorHandle<Room> room, string name)
    {
        while (Console.ReadLine() is { } text)
        {
            try
            {
                await room.TellAsync(new Say(name, text));
            }
            catch (ActorRefusedException e)
            {
                Console.Error.WriteLine(e.Message);
            }
        }
    }

    private static void Show(Said said) => Console.WriteLine($"{said.At.ToLocalTime():HH:mm} {said.Name}: {said.Text}");
}
