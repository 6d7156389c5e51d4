using System.Xml.Linq;
using Akka.Actor;
using Akka.Actor.Scheduler;
using Akka.Persistence;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Architecture.Tests;

/// <summary>What this project is, whatever else changes: CONTRIBUTING.md, "The frame".</summary>
public sealed class FrameTests : IClassFixture<ObservedCluster>
{
    [Theory]
    [InlineData("src/Raft.Actors/Raft.Actors.csproj")]
    [InlineData("src/Raft.Host/Raft.Host.csproj")]
    [InlineData("src/Raft.Lighthouse/Raft.Lighthouse.csproj")]
    [InlineData("tests")]
    [InlineData("hocon")]
    [InlineData("docker-compose.yml")]
    [InlineData("Raft.Akka.sln")]
    [InlineData("README.md")]
    public void The_top_level_has(string path) => Assert.True(Path.Exists(Repository.PathOf(path)));

    [Theory]
    [InlineData("src/Raft.Actors", "Akka")]
    [InlineData("src/Raft.Actors", "Akka.Remote")]
    [InlineData("src/Raft.Actors", "Akka.Cluster.Tools")]
    [InlineData("src/Raft.Host", "Akka.Persistence.Sql")]
    [InlineData("src/Raft.Programs", "Petabridge.Cmd.Host")]
    [InlineData("tests/unit/Raft.Actors.Tests", "Akka.TestKit.Xunit2")]
    public void A_project_has_its_package(string project, string package) =>
        Assert.Contains(
            XDocument.Load(Repository.PathOf($"{project}/{Path.GetFileName(project)}.csproj")).Descendants("PackageReference"),
            reference => reference.Attribute("Include")?.Value == package);

    [Fact]
    public void A_node_is_a_persistent_actor() =>
        Assert.True(typeof(RaftGroup).Assembly.GetType(Product.Node.FullName)!.IsSubclassOf(typeof(UntypedPersistentActor)));

    [Fact]
    public async Task The_log_is_event_sourced() => Assert.True(await ObservedCluster.ReceivesAsync(
        sent => sent.Message is WriteMessageSuccess { Persistent.Payload: var stored } && Is(stored, "EntriesAppended")));

    [Theory]
    [InlineData(RaftRole.Follower)]
    [InlineData(RaftRole.Candidate)]
    [InlineData(RaftRole.Leader)]
    public void A_role_is_a_behaviour_that_is_entered_with_Become(RaftRole role)
    {
        var calls = Product.Node.Members.Single(method => method.ShortName() == $"Become{role}").Calls().ToArray();

        Assert.Contains(calls, call => call.ShortName() == "Become" && call.DeclaringType.IsIn("Akka"));
        Assert.Contains(calls, call => call.ShortName() == $"{role}Behaviour");
    }

    /// <summary>So the cluster of the other tests can have worked only through <c>Become</c>.</summary>
    [Fact]
    public void A_node_handles_no_message_outside_a_behaviour() =>
        Assert.Equal(
            ["Unhandled"], Product.Node.Members.Single(m => m.ShortName() == "OnCommand").Calls().Select(c => c.ShortName()));

    [Theory]
    [InlineData("RequestVote")]
    [InlineData("VoteGranted")]
    [InlineData("AppendEntries")]
    [InlineData("AppendAccepted")]
    public async Task An_RPC_is_a_message_from_a_remote_actor(string rpc) => Assert.True(await ObservedCluster.ReceivesAsync(
        sent => Is(sent.Message, rpc) && sent.Sender.Path.Address.HasGlobalScope));

    [Theory]
    [InlineData("ElectionTimeout")]
    [InlineData("HeartbeatDue")]
    public async Task A_timer_is_a_message_that_the_node_schedules_for_itself(string timer) =>
        Assert.True(await ObservedCluster.ReceivesAsync(
            sent => sent.Message is IScheduledTellMsg scheduled && Is(TimerOf(WrappedMessage.Unwrap(scheduled)), timer)));

    /// <summary>The timers of Akka.NET send an actor their key in a message of an internal type.</summary>
    private static object TimerOf(object message) =>
        message.GetType().GetInterface("ITimerMsg")?.GetProperty("Key")!.GetValue(message) ?? message;

    private static bool Is(object message, string type) => message.GetType().Name == type;
}
