using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Slots;

/// <summary>
/// Finishes a move whose slots are detached: it copies the handoff data to the target, and then lets the source forget it. The
/// process of the source's leader does that, so it needs neither the planner nor the system group. All nodes have the same
/// handoff data, so the steps of several leaders mix without harm. Thread-safe.
/// </summary>
/// <param name="steps">Sends the steps.</param>
/// <param name="maxCommandBytes">The limit of a command.</param>
/// <param name="pause">Waits.</param>
internal sealed class HandoffSender(MoveSteps steps, int maxCommandBytes, Func<TimeSpan, CancellationToken, Task> pause)
{
    /// <summary>More than a command needs besides the bytes of its part.</summary>
    private const int PartOverhead = 64;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    /// <summary>Learns why a step has to be repeated.</summary>
    public Action<SlotHandoff, string> OnObstacle { get; init; } = (_, _) => { };

    /// <summary>Ends when the move is over, or the handoff is no longer wanted.</summary>
    public async Task SendAsync(SlotHandoff handoff)
    {
        var received = 0;
        while (handoff.IsWanted())
        {
            try
            {
                if (received == handoff.Data.Length)
                {
                    var finish = new MoveStep { Finish = handoff.Move.Slots };
                    await steps.TakeAsync(handoff.Source, handoff.Version, finish, GroupSlots.Parser, CancellationToken.None)
                        .ConfigureAwait(false);
                    return;
                }

                var before = received;
                received = await SendPartAsync(handoff, received).ConfigureAwait(false);
                if (received != before) continue;
            }
            catch (RaftClientException e)
            {
                OnObstacle(handoff, e.Message);
            }

            await pause(RetryPause, CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <returns>The bytes that the target has.</returns>
    private async Task<int> SendPartAsync(SlotHandoff handoff, int offset)
    {
        var length = Math.Min(Math.Max(maxCommandBytes - PartOverhead, 1), handoff.Data.Length - offset);
        var part = new HandoffPart
        {
            Slots = handoff.Move.Slots,
            Length = handoff.Data.Length,
            Offset = offset,
            Bytes = UnsafeByteOperations.UnsafeWrap(handoff.Data.Slice(offset, length)),
        };
        var receipt = await steps.TakeAsync(
            handoff.Move.Target, handoff.Version, new MoveStep { Part = part }, HandoffReceipt.Parser, CancellationToken.None)
            .ConfigureAwait(false);
        return receipt.Received;
    }
}
