using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Remote;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;

namespace Raft.Docs.Tests.Samples.DocComments;

/// <summary>Clients of replicated actors.</summary>
internal static class ActorClientExamples
{
    public static void Connect(WebApplicationBuilder builder)
    {
        builder.Services.AddAkka("bank", akka => akka
            .WithRaftTls("certs", tls => tls.ClientName = "web")
            .WithReplicatedActorsClient("accounts", client => client.Contacts = ["n1=10.0.0.1:4053", "n2=10.0.0.2:4053"]));
        builder.Services.AddReplicatedActors();

        builder.Services.AddSingleton<IActorFilter, Audit>();
    }

    public sealed class Audit : IActorFilter;
}
