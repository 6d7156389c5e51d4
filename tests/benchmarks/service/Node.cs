using Akka.Hosting;
using Raft.Actors.AspNetCore;
using Raft.Actors.Hosting;
using Raft.Actors.Remote;
using Raft.Actors.Sqlite;
using Raft.Actors.StateMachines.KeyValue;

namespace RaftApp;

/// <summary>A process of a service that has only the packages. Its groups share the journal and the transport.</summary>
internal sealed record Node(string Id, string[] Members, string Folder, string Certificates)
{
    /// <summary>The group that the clients write to.</summary>
    public const string Store = "store";

    public WebApplication Build(string url, string[] groups, LogLevel level)
    {
        var builder = WebApplication.CreateBuilder();
        builder.WebHost.UseUrls(url);
        builder.Logging.SetMinimumLevel(level).AddFilter("Microsoft", LogLevel.Error);
        builder.Logging.AddSimpleConsole(console => (console.SingleLine, console.TimestampFormat) = (true, "HH:mm:ss.fff "));
        builder.Services.AddAkka("service", akka =>
        {
            akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
                .WithSqliteJournal(Path.GetFullPath(Folder))
                .WithRaftTls(Certificates, tls => tls.CreateCertificates = true);
            foreach (var group in groups)
                akka.WithRaft<KeyValueStore>(group, options => (options.NodeId, options.Members) = (Id, Members));
        });
        builder.Services.AddRaftGroups();

        var app = builder.Build();
        app.MapRaft("/", options =>
        {
            (options.Group, options.RequireTokens) = (Store, false);
            options.IsKeyValueStore = options.AllowChanges = options.AllGroups = options.Diagnostics = true;
        });
        return app;
    }
}
