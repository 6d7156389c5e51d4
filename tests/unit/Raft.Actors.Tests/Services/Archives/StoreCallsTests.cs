using Raft.Actors.Archives;
using Xunit;

namespace Raft.Actors.Tests.Archives;

public sealed class StoreCallsTests
{
    [Theory]
    [InlineData(true, typeof(OperationCanceledException))]
    [InlineData(false, typeof(IOException))]
    public async Task A_cancelled_call_is_a_failure_of_the_store_unless_its_caller_has_stopped(bool hasStopped, Type expected)
    {
        var call = new StoreCalls("the store").RunAsync<int>(
            () => throw new TaskCanceledException("The SDK gave up."), new CancellationToken(hasStopped));

        Assert.IsType(expected, await Record.ExceptionAsync(() => call));
    }
}
