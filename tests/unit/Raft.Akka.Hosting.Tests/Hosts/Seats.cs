using Raft.Actors.StateMachines;

namespace Raft.Hosting.Tests.Hosts;

internal sealed class Seats : RaftStateMachine<HashSet<string>, string, bool, string, bool>
{
    protected override bool Apply(CommandContext context, string command) => State.Add(command);

    protected override bool Query(string query) => State.Contains(query);
}
