using System.Text;
using Google.Protobuf;
using Raft.Actors.Clients.KeyValue;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Coordination;
using Xunit;

namespace Raft.Actors.Tests.StateMachines.KeyValue;

/// <summary>What the view of the log shows of leases, transactions and locks.</summary>
public sealed class StoreDescriptionTests
{
    private static readonly KeyOperation Put = KeyOperation.Put("a", "red"u8.ToArray(), lease: 7);

    [Fact]
    public void A_command_with_one_write_has_its_key_and_value()
    {
        var contender = new Contender { Name = "job", Lease = 26, Value = ByteString.CopyFromUtf8("n1") };

        Assert.Equal(("put a (3 bytes) with lease 7, get b", true, "a", "red"), Shown(Txn(Put, KeyOperation.Get("b"))));
        Assert.Equal(("lock job with lease 26", true, "job/lock-1a", "n1"), Shown(new Command { Lock = contender }));
    }

    [Fact]
    public void A_transaction_that_may_write_several_keys_has_no_key_and_no_value()
    {
        Assert.Equal(("put a (3 bytes) with lease 7, delete b", true, null, null), Shown(Txn(Put, KeyOperation.Delete("b"))));
        Assert.Equal(("delete prefix a", true, null, null), Shown(Txn(KeyOperation.DeletePrefix("a"))));
    }

    [Fact]
    public void Reads_and_leases_are_not_writes()
    {
        Assert.Equal(("get a", false, null, null), Shown(Txn(KeyOperation.Get("a"))));
        Assert.Equal(("revoke lease 7", false, null, null), Shown(new Command { RevokeLease = 7 }));
    }

    private static Command Txn(params KeyOperation[] operations) =>
        new() { Txn = TransactionCodec.ToProto(new Transaction { Then = operations }) };

    private static (string Text, bool IsWrite, string? Key, string? Value) Shown(Command command)
    {
        var bytes = StoreVersions.Mark(command.ToByteArray(), StoreVersions.Coordinates);
        var value = KeyValueDescription.ValueOf(bytes) is { } put ? Encoding.UTF8.GetString(put.Span) : null;
        return (KeyValueDescription.Of(bytes), KeyValueDescription.IsWrite(bytes), KeyValueDescription.KeyOf(bytes), value);
    }
}
