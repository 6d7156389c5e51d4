// Writes an embedded journal with the API of the release f196415, in the place of the Program.cs of its examples/Seats.
using System.Text;
using Akka.Hosting;
using Raft.Actors.Clients;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Seats.Hosting;

var (folder, expectedFile, port) = (args[0], args[1], args[2]);
var builder = Host.CreateEmptyApplicationBuilder(settings: null);
builder.Services.AddRaftGroups().AddAkka("service", akka => akka
    .AddHocon("akka.loglevel = ERROR, raft.snapshot-keep-entries = 0, raft.client.request-timeout = 60s", HoconAddMode.Prepend)
    .AddHocon(SqliteJournal.Open(folder), HoconAddMode.Prepend)
    .WithRaft<KeyValueStore>("store", raft => (raft.NodeId, raft.Members) = ("n1", [$"n1=127.0.0.1:{port}"])));
using var host = builder.Build();
await host.StartAsync();

var store = new KeyValueClient(host.Services.GetRequiredService<RaftClient>());
await FillAsync("before");
var (_, refused) = await host.Services.GetRequiredService<RaftGroup>().TakeSnapshotAsync(TimeSpan.FromMinutes(1));
if (refused is not null) throw new InvalidOperationException(refused.ToString());
await FillAsync("after");
await host.StopAsync();

async Task FillAsync(string half)
{
    var value = Encoding.UTF8.GetBytes($"{half} the snapshot");
    var once = await store.PutAsync(half, value, WriteCondition.None, IdempotencyKey.Parse(half));
    var last = await store.PutAsync(half, value, WriteCondition.None);
    var text = Convert.ToBase64String(value);
    await File.AppendAllLinesAsync(
        expectedFile, [$"repeat {half} {once.Revision} {text} {half}", $"value {half} {last.Revision} {text}"]);
}
