using Google.Protobuf;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary>Only a write of a key publishes each change that it makes.</summary>
public sealed class LogAnswerTests
{
    [Fact]
    public void Other_commands_that_published_nothing_are_not_said_to_have_changed_nothing()
    {
        var put = new Command { Put = new() { Key = "colour" } };

        Assert.True(IsNoChange(put, isKeyValue: true));
        Assert.False(IsNoChange(put, isKeyValue: false));
        Assert.False(IsNoChange(new AccessCommand { CreateToken = new() }, isKeyValue: true));
    }

    private static bool IsNoChange(IMessage command, bool isKeyValue)
    {
        var index = new LogIndex(1);
        var entry = new LogEntry(index, new Term(1), EntryKind.Command, command.ToByteArray());
        return LogAnswer.Of(new LogPage([entry], index, index, index) { WithoutChanges = [index] }, isKeyValue)
            .Entries[0].NoChange;
    }
}
