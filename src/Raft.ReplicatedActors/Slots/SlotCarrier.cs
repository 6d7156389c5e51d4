using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Slots;

/// <summary>
/// Finishes a move whose cut is committed: it copies the cargo to the target, and then lets the source forget it. The process of
/// the source's leader does that, so it needs neither the planner nor the system group. All nodes have the same cargo, so the
/// steps of several leaders mix without harm. Thread-safe.
/// </summary>
/// <param name="steps">Sends the steps.</param>
/// <param name="maxCommandBytes">The limit of a command.</param>
/// <param name="pause">Waits.</param>
internal sealed class SlotCarrier(MoveSteps steps, int maxCommandBytes, Func<TimeSpan, CancellationToken, Task> pause)
{
    /// <summary>More than a command needs besides the bytes of its part.</summary>
    private const int PartOverhead = 64;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    /// <summary>Learns why a step has to be repeated.</summary>
    public Action<Shipment, string> OnObstacle { get; init; } = (_, _) => { };

    /// <summary>Ends when the move is over, or the shipment is no longer wanted.</summary>
    public async Task CarryAsync(Shipment shipment)
    {
        var received = 0;
        while (shipment.IsWanted())
        {
            try
            {
                if (received == shipment.Cargo.Length)
                {
                    var finish = new MoveStep { Finish = shipment.Move.Slots };
                    await steps.TakeAsync(shipment.Source, shipment.Version, finish, GroupSlots.Parser, CancellationToken.None)
                        .ConfigureAwait(false);
                    return;
                }

                var before = received;
                received = await SendPartAsync(shipment, received).ConfigureAwait(false);
                if (received != before) continue;
            }
            catch (RaftClientException e)
            {
                OnObstacle(shipment, e.Message);
            }

            await pause(RetryPause, CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <returns>The bytes that the target has.</returns>
    private async Task<int> SendPartAsync(Shipment shipment, int offset)
    {
        var length = Math.Min(Math.Max(maxCommandBytes - PartOverhead, 1), shipment.Cargo.Length - offset);
        var part = new CargoPart
        {
            Slots = shipment.Move.Slots,
            Length = shipment.Cargo.Length,
            Offset = offset,
            Bytes = UnsafeByteOperations.UnsafeWrap(shipment.Cargo.Slice(offset, length)),
        };
        var receipt = await steps.TakeAsync(
            shipment.Move.Target, shipment.Version, new MoveStep { Part = part }, CargoReceipt.Parser, CancellationToken.None)
            .ConfigureAwait(false);
        return receipt.Received;
    }
}
