using System.Buffers;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Stacks;
using Raft.Actors.StateMachines;
using Raft.Actors.Tests.Configuration;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Integrity;

/// <summary>A command that hangs, throws or ends the process is named.</summary>
public sealed class CallGuardTests : IDisposable
{
    private static readonly LogEntry Entry = new(new LogIndex(7), new Term(1), EntryKind.Command, TextMachine.Bytes("42"));
    private static readonly CommandId Id = CommandId.Of(Entry, CommandId.SeedOf(new GroupId("default")));

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("raft-marker-");
    private DirectoryInfo _folder;

    public CallGuardTests() => _folder = _root.CreateSubdirectory("first");

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public void A_command_that_does_not_return_is_named_once_with_its_type_until_it_returns()
    {
        var test = new TestGuards();
        var calls = test.Integrity.Guards.Calls;

        Apply(test, () =>
        {
            test.RunScheduled(4);
            Assert.Null(calls.Alarm);
            test.RunScheduled(20);
            Assert.Equal(
                $"The state machine of n1 in group default has not returned from command {Id} (index 7, Int32, 2 bytes) within "
                + "raft.apply-timeout. The node logs its stack.",
                calls.Alarm);
            Assert.Equal(
                [$"ErrorLevel: {calls.Alarm}", "ErrorLevel: A state machine of n1 is stuck here:\n   at Machine.Apply"],
                test.Lines);
            Assert.True(test.Integrity.IsUnfit);
        });

        Assert.Null(calls.Alarm);
        test.RunScheduled(1);
        Assert.Equal("InfoLevel: The state machine of n1 has returned.", test.Lines[^1]);
        Assert.True(test.IsIdle);
    }

    [Fact]
    public void The_first_command_that_the_state_machine_can_not_read_is_warned_of()
    {
        var test = new TestGuards();
        var foreign = Entry with { Command = TextMachine.Bytes("\"seat\"") };
        Apply(test, () => { });
        Assert.Empty(test.Lines);

        for (var i = 0; i < 2; i++) test.Integrity.Guards.Calls.Apply(new Calling(() => { }), new(foreign.Index), foreign);

        Assert.StartsWith("WarningLevel: n1 can't read command", Assert.Single(test.Lines));
    }

    [Fact]
    public void A_query_that_does_not_return_is_named_too()
    {
        var test = new TestGuards();
        var calls = test.Integrity.Guards.Calls;

        calls.Query(new Calling(() => test.RunScheduled(5)), new Query(1, TextMachine.Bytes("42")));

        Assert.Contains("has not returned from a query of 2 bytes", test.Lines[0]);
    }

    [Fact]
    public void A_runtime_that_gives_no_stacks_costs_only_a_warning()
    {
        var test = new TestGuards();
        test.Integrity.Guards.Calls.Stacks = _ => throw new IOException("It has no port.");

        Apply(test, () => test.RunScheduled(5));

        Assert.StartsWith("WarningLevel: n1 can't take the stack of its state machine: It has no port.", test.Lines[1]);
    }

    [Theory, Trait(Lane.Name, Lane.CI)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_runtime_shows_where_a_command_waits_or_spins(bool spins)
    {
        using var stuck = new Stuck(spins);
        var applied = Task.Factory.StartNew(
            () => Apply(new TestGuards(), stuck.Stay), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await stuck.Entered.Task;

        var stacks = await ThreadStacks.WithinAsync(typeof(CallGuard));
        stuck.Release();
        await applied;

        var stack = Assert.Single(stacks, found => found.Contains("CallGuardTests+Stuck.Stay\n", StringComparison.Ordinal));
        Assert.EndsWith("   at Raft.Actors.StateMachines.CallGuard.Apply", stack);
        Assert.DoesNotContain("(unknown)", stack);
    }

    /// <summary>The methods stay in the process, and would slow down every later sample.</summary>
    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public Task It_does_so_in_a_large_program_too()
    {
        CompileMethodsWithNamesOf(megabytes: 20);
        return The_runtime_shows_where_a_command_waits_or_spins(spins: false);
    }

    [Fact]
    public void A_state_machine_that_is_always_busy_with_another_command_raises_no_alarm()
    {
        var test = new TestGuards();

        for (var i = 0; i < 10; i++) Apply(test, () => test.RunScheduled(3));

        Assert.Empty(test.Lines);
    }

    [Fact]
    public void The_next_start_names_the_command_within_which_the_process_ended_and_tries_it_again()
    {
        Abort(Start());

        var next = Start();
        Assert.Equal([$"WarningLevel: The previous process of n1 ended while group default applied command {Id}."], next.Lines);
        Apply(next, () => { });
        next.Integrity.Guards.Calls.Stop();

        Assert.Empty(_folder.GetFiles());
    }

    [Fact]
    public void A_command_that_ends_two_processes_halts_the_third_with_its_name_and_the_fourth_tries_it_again()
    {
        Abort(Start());
        Abort(Start());

        var third = Start();
        Assert.Throws<InvalidOperationException>(() => Apply(third, () => Assert.Fail("It was applied.")));
        third.Integrity.Guards.Calls.Stop();
        Assert.Contains($"set raft.skip-commands to {Id} on each", third.Integrity.Guards.Calls.FailedAt);

        Abort(Start());
        Assert.Throws<InvalidOperationException>(() => Apply(Start(), () => { }));
    }

    [Fact]
    public void In_a_debugger_a_command_may_take_any_time_and_is_not_blamed_for_the_end_of_its_process()
    {
        var debugged = Start();
        debugged.IsDebugged = true;

        Apply(debugged, () => debugged.RunScheduled(20));
        Abort(debugged);

        Assert.Empty(debugged.Lines);
        Assert.Empty(Start().Lines);
    }

    [Fact]
    public void A_command_after_the_suspect_clears_it()
    {
        Abort(Start());

        var calls = Start().Integrity.Guards.Calls;
        calls.Apply(new TextMachine(), new CommandContext(Entry.Index.Next()), Entry with { Index = Entry.Index.Next() });
        calls.Stop();

        Assert.Empty(_folder.GetFiles());
    }

    [Fact]
    public void A_process_that_ends_between_two_commands_names_none()
    {
        var first = Start();
        Apply(first, () => { });
        KeepFiles();

        Assert.Empty(Start().Lines);
    }

    [Fact]
    public void A_folder_that_is_missing_costs_only_a_warning()
    {
        _folder.Delete();

        var test = Start();
        Apply(test, () => { });

        Assert.Contains("can't name a command that ends its process", Assert.Single(test.Lines));
    }

    [Fact]
    public void An_id_skips_its_command_in_its_group_only()
    {
        Assert.True(new TestGuards($"raft.skip-commands = \"3-00000000, {Id}\"").Integrity.Guards.Calls.Skips(Entry));
        Assert.False(new TestGuards($"raft.group = other\nraft.skip-commands = \"{Id}\"").Integrity.Guards.Calls.Skips(Entry));
    }

    [Theory]
    [InlineData("1234")]
    [InlineData("0-9f3a61c2")]
    [InlineData("1234-9f3a")]
    [InlineData("1234-9f3a61cz")]
    public void What_is_not_an_id_is_refused_at_the_start(string text) => Assert.StartsWith(
        $"raft.skip-commands: '{text}' is not a command's id",
        Assert.Throws<RaftConfigurationException>(() => TestSettings.With($"raft.skip-commands = \"{text}\"")).Message);

    private static void Apply(TestGuards test, Action within) =>
        test.Integrity.Guards.Calls.Apply(new Calling(within), new CommandContext(Entry.Index), Entry);

    /// <summary>The runtime lists all compiled methods. A few with long names weigh as much as a large program's.</summary>
    private static void CompileMethodsWithNamesOf(int megabytes)
    {
        const int NameBytes = 32 << 10;
        var name = new string('m', NameBytes / sizeof(char));

        // The runtime can crash if it unloads an assembly while it lists its methods.
        var builder = AssemblyBuilder.DefineDynamicAssembly(new AssemblyName("Large"), AssemblyBuilderAccess.Run)
            .DefineDynamicModule("Large").DefineType("Large");
        for (var i = 0; i < (megabytes << 20) / NameBytes; i++)
        {
            var method = builder.DefineMethod($"{name}{i}", MethodAttributes.Public | MethodAttributes.Static);
            method.GetILGenerator().Emit(OpCodes.Ret);
        }

        var type = builder.CreateType();
        foreach (var method in type.GetMethods(BindingFlags.Public | BindingFlags.Static)) method.CreateDelegate<Action>()();
    }

    private TestGuards Start()
    {
        var test = new TestGuards($"raft.apply-marker-folder = {HoconText.Quoted(_folder.FullName)}");
        test.Integrity.Guards.Calls.Start();
        return test;
    }

    /// <summary>The next start finds the files as they were within the command.</summary>
    private void Abort(TestGuards test)
    {
        Apply(test, KeepFiles);
        test.Integrity.Guards.Calls.Stop();
    }

    private void KeepFiles()
    {
        var files = _folder.GetFiles();
        _folder = _root.CreateSubdirectory($"{_folder.Name}+");
        foreach (var file in files) file.CopyTo(Path.Combine(_folder.FullName, file.Name));
    }

    private sealed class Stuck(bool spins) : IDisposable
    {
        private readonly ManualResetEventSlim _released = new();

        public TaskCompletionSource Entered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        [MethodImpl(MethodImplOptions.NoInlining)]
        public void Stay()
        {
            Entered.SetResult();
            while (!_released.IsSet)
            {
                if (!spins) _released.Wait();
            }
        }

        public void Release() => _released.Set();

        public void Dispose()
        {
            Release();
            _released.Dispose();
        }
    }

    private sealed class Calling(Action within)
        : RaftStateMachine<int, int, int, int>(new JsonRaftCodec(System.Text.Json.JsonSerializerOptions.Default))
    {
        protected override int Unreadable => 0;

        public override void TakeSnapshot(IBufferWriter<byte> snapshot) => throw new NotSupportedException();

        public override void Restore(ReadOnlySequence<byte> snapshot) => throw new NotSupportedException();

        protected override int Apply(CommandContext context, int command) => Query(command);

        protected override int Query(int query)
        {
            within();
            return query;
        }
    }
}
