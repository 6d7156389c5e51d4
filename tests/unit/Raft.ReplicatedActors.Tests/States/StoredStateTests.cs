using System.Text;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.States;

/// <summary>The codec as the callers of an actor see it.</summary>
public sealed class StoredStateTests
{
    [Fact]
    public async Task Each_command_sees_the_stack_that_the_previous_one_left()
    {
        using var bank = new Bank(actors => actors.Add<Editor>(), decides: true);
        var editor = bank.Actors.Get<Editor>("ann");
        for (var i = 1; i <= 3; i++) await editor.AskAsync(new Push(i));

        Assert.Equal([4, 3, 2, 1], await editor.AskAsync(new Push(4)));
    }

    [Fact]
    public async Task A_command_that_would_lose_data_fails_with_the_remedy_and_changes_nothing()
    {
        using var bank = new Bank(actors => actors.Add<Editor>(), decides: true);
        var editor = bank.Actors.Get<Editor>("ann");

        var inField = await Assert.ThrowsAsync<ActorFailedException>(() => editor.TellAsync(new Lose(InField: true)));
        var inState = await Assert.ThrowsAsync<ActorFailedException>(() => editor.TellAsync(new Lose(InField: false)));

        Assert.StartsWith("Editor changed its field _seen", inField.Message, StringComparison.Ordinal);
        Assert.StartsWith("JSON does not keep State.Note.", inState.Message, StringComparison.Ordinal);
        Assert.Equal([1], await editor.AskAsync(new Push(1)));
    }

    /// <summary>Nodes of db5aba17 run the same handlers then, and must reach the same bytes.</summary>
    [Fact]
    public async Task Before_the_upgrade_a_state_is_read_as_the_former_release_reads_it()
    {
        using var bank = new Bank(actors => actors.Add<Editor>(), maxActive: 0);
        for (var i = 1; i <= 3; i++) await bank.Actors.Get<Editor>("ann").AskAsync(new Push(i));

        Assert.Equal("""{"Undo":[3,1,2],"Note":null}""", Encoding.UTF8.GetString(bank.Machine.Actors.Single().Record.State.Span));
    }

    public sealed record Push(int Edit) : ICommand<Stack<int>>;

    public sealed record Lose(bool InField) : ICommand;

    public sealed class EditorState
    {
        public Stack<int> Undo { get; set; } = new();

        public object? Note { get; set; }
    }

    public sealed class Editor : ReplicatedActor<EditorState>
    {
        private readonly List<int> _seen = [];

        public Stack<int> Handle(Push push)
        {
            State.Undo.Push(push.Edit);
            return State.Undo;
        }

        public void Handle(Lose lose)
        {
            State.Undo.Push(0);
            if (lose.InField) _seen.Add(1);
            else State.Note = "text";
        }
    }
}
