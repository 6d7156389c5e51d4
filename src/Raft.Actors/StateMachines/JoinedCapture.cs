using System.Buffers;
using Google.Protobuf;

namespace Raft.Actors.StateMachines;

/// <summary>Writes several captures, one after the other.</summary>
internal sealed class JoinedCapture(params IStateCapture[] captures) : IStateCapture
{
    private int _next;

    /// <summary>Returns the capture of one record that never changes; of nothing if that is null.</summary>
    public static IStateCapture Of(IMessage? record) => record is null ? new JoinedCapture() : new RecordCapture(record);

    /// <summary>Writes all that is left of a capture, and disposes it.</summary>
    public static void Drain(IStateCapture capture, IBufferWriter<byte> snapshot)
    {
        using (capture)
        {
            while (capture.WriteNext(snapshot, int.MaxValue))
            {
            }
        }
    }

    public bool WriteNext(IBufferWriter<byte> snapshot, int bytes)
    {
        while (_next < captures.Length && !captures[_next].WriteNext(snapshot, bytes)) _next++;
        return _next < captures.Length;
    }

    public void Dispose()
    {
        foreach (var capture in captures) capture.Dispose();
    }

    private sealed class RecordCapture(IMessage record) : IStateCapture
    {
        public bool WriteNext(IBufferWriter<byte> snapshot, int bytes)
        {
            SnapshotRecords.Write(snapshot, record);
            return false;
        }

        public void Dispose()
        {
        }
    }
}
