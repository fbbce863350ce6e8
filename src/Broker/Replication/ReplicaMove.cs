using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Replication;

/// <summary>Copies a replica's log to another log directory while the replica serves, and then pauses it to swap the
/// logs (KIP-113).</summary>
/// <remarks>The copy, which Kafka calls the future log, grows outside any strand, in slices of 1 MiB or of one larger
/// batch, and is flushed after each piece of a few slices. When it has caught up, the move waits for its turn to swap.
/// Only then is the replica detached, the rest is copied, and the copy takes the log's place. During that swap, the
/// broker rejects new requests for the partition with NOT_LEADER_OR_FOLLOWER, and clients retry. If the source is
/// truncated during the move, the copy starts again. See "Moves between directories" in docs/internals/log.md.
/// </remarks>
internal sealed class ReplicaMove(
    Partition partition, LogDirectory target, LogManager logs, ReplicaMoves moves, SlicePacer pacer)
{
    private const int SliceBytes = MoveThrottle.SliceBytes;

    private readonly PartitionLog _source = partition.Log;
    private int _truncations = partition.Log.Truncations;
    private readonly TaskCompletionSource _ended = new();
    private PartitionLog? _future;

    public LogDirectory Target => target;

    public TopicPartition Name => partition.TopicPartition;

    public bool IsCancelled => pacer.IsStopped;

    /// <summary>Completes when the copy has taken the log's place or is deleted.</summary>
    public Task Ended => _ended.Task;

    /// <summary>Ends the move after its current step. That step may be writing to the copy, so only the move itself
    /// deletes it.</summary>
    public void Cancel()
    {
        pacer.Stop();
        moves.Swaps.Cancel(pacer);
        moves.PiecesInto(target).Cancel(pacer);
    }

    /// <param name="previous">The end of the partition's last move, because a log has one copy at a time.</param>
    public async Task RunAsync(Task previous)
    {
        try
        {
            await previous;
            await InTurnAsync(moves.Swaps, () =>
            {
                _future = logs.CreateFuture(_source, target);
                return Task.FromResult(true);
            });
            bool hasEnded = false;
            while (!hasEnded && !pacer.IsStopped && _future is { } future)
            {
                if (await InTurnAsync(moves.PiecesInto(target), () => WritePieceAsync(future)) is { } caughtUp)
                {
                    await moves.Throttle.WaitOutAsync(pacer, caughtUp.LastSliceBytes);
                    hasEnded = await InTurnAsync(moves.Swaps, () => TrySwapAsync(future, caughtUp.SourceBytes));
                }
            }
        }
        catch (StorageException error)
        {
            moves.Failed(error);
        }
        finally
        {
            logs.DropFuture(_future); // does nothing if the copy has taken the log's place
            moves.OnEnded(this);
            pacer.Dispose();
            _ended.SetResult();
        }
    }

    /// <summary>Runs a step in its turn. Returns the default value if the move is cancelled first.</summary>
    private async Task<T?> InTurnAsync<T>(MoveTurns turns, Func<Task<T>> step)
    {
        await turns.WaitAsync(pacer);
        try
        {
            await pacer.NextSliceAsync(0); // leaves the thread of the request, or of the previous turn
            return pacer.IsStopped ? default : await step();
        }
        finally
        {
            turns.End(pacer);
        }
    }

    /// <summary>Ends the move, unless the source was truncated or has grown by more than a slice since the copy caught
    /// up. The replica then goes on serving.</summary>
    /// <remarks>That does not bound the rest by a slice. The growth is a difference of sizes, which retention can
    /// lower, and one missing offset never delays the swap.</remarks>
    private async Task<bool> TrySwapAsync(PartitionLog future, long caughtUpAtBytes)
    {
        if (_source.Truncations != _truncations || (future.LogEndOffset + 1 < _source.LogEndOffset
            && _source.SizeBytes - caughtUpAtBytes > SliceBytes))
        {
            return false;
        }

        if (await moves.DetachAsync(partition))
        {
            await pacer.NextSliceAsync(0);
            await FinishAsync(future);
        }

        return true;
    }

    private async Task<CaughtUp?> WritePieceAsync(PartitionLog future)
    {
        CaughtUp? caughtUp = await CopyPieceAsync(future);
        await future.FlushAsync();
        return caughtUp;
    }

    /// <summary>Copies until a slice reaches the end of the source, or copies nothing, as after an error. Returns null
    /// if the piece is full or the move is cancelled before that.</summary>
    /// <remarks>It does not wait for an empty slice, because a live source grows between any two turns.</remarks>
    private async Task<CaughtUp?> CopyPieceAsync(PartitionLog future)
    {
        long end = 0;
        long pieceBytes = 0;
        while (pieceBytes < ReplicaMoves.PieceBytes && await WaitForRoomAsync())
        {
            int bytes = await moves.Throttle.CopyInTurnAsync(pacer, () =>
            {
                end = _source.LogEndOffset;
                return CopyAsync(future);
            });
            if (bytes == 0 || future.LogEndOffset >= end)
            {
                return new CaughtUp(bytes, _source.SizeBytes);
            }

            pieceBytes += bytes;
            await pacer.NextSliceAsync(0);
        }

        return null;
    }

    /// <summary>Waits while the target disk is full. Returns false if the move is cancelled.</summary>
    private async Task<bool> WaitForRoomAsync()
    {
        while (!pacer.IsStopped && moves.IsFull(target))
        {
            await pacer.WaitAsync(TimeSpan.FromSeconds(1));
        }

        return !pacer.IsStopped;
    }

    /// <summary>Copies the remaining records of the detached replica and swaps the logs.</summary>
    private async Task FinishAsync(PartitionLog future)
    {
        try
        {
            while (await CopyAsync(future) is > 0 and int bytes)
            {
                moves.Throttle.Charge(bytes);
            }

            await logs.PromoteFutureAsync(Name, () => IsCancelled);
        }
        finally
        {
            moves.Attach(Name);
        }
    }

    /// <summary>Copies one slice and returns its size in bytes.</summary>
    private async Task<int> CopyAsync(PartitionLog future)
    {
        int truncations = _source.Truncations;
        if (truncations != _truncations || future.LogEndOffset < _source.LocalStartOffset)
        {
            // The copy may no longer match the source, so start again.
            _truncations = truncations;
            if (!await TryRestartAsync(future))
            {
                return 0;
            }
        }

        using LogReadResult read = _source.ReadChecked(
            future.LogEndOffset, SliceBytes, _source.LogEndOffset, minOneBatch: true);
        if (read.Error is ErrorCode.OffsetOutOfRange or ErrorCode.OffsetMovedToTieredStorage
            && future.LogEndOffset < _source.LocalStartOffset)
        {
            // The source's log start has just moved past the copy's end. Return a size above 0, so that the caller goes
            // on, and the next slice restarts the copy there.
            return 1;
        }

        if (read.Error != ErrorCode.None || read.Records.IsEmpty)
        {
            return 0;
        }

        LogAppendResult result = future.AppendAsFollower(read.Records);
        return result.IsSuccess && _source.Truncations == truncations ? read.Records.Length : 0;
    }

    /// <summary>Empties the copy, so that it starts where the source does. If the source's oldest records are only in
    /// tiered storage, the copy takes over the leader epochs and the state of the producers from before its first local
    /// offset.</summary>
    private async Task<bool> TryRestartAsync(PartitionLog future)
    {
        long start = _source.LogStartOffset;
        if (start >= _source.LocalStartOffset)
        {
            future.TruncateFullyAndStartAt(start);
            return true;
        }

        await future.FlushAsync();
        LogPrefix? prefix = await TakePrefixAsync();
        if (prefix is null && !_source.IsClosed)
        {
            return await TryRestartAsync(future); // the log start has just caught up
        }

        return prefix is not null && future.TryStartAfter(prefix);
    }

    private async Task<LogPrefix?> TakePrefixAsync()
    {
        TaskCompletionSource<LogPrefix?> taken = new();
        partition.Post(() =>
        {
            try
            {
                taken.SetResult(_source.TakePrefix());
            }
            catch (StorageException error)
            {
                taken.SetException(error);
            }
        });
        LogPrefix? prefix = await taken.Task;
        await pacer.NextSliceAsync(0); // leaves the strand
        return prefix;
    }

    /// <param name="SourceBytes">The size from which the source's growth is measured. The size of the copy would not
    /// do, because the copy lacks the batches that the source still has below its log start.</param>
    private sealed record CaughtUp(int LastSliceBytes, long SourceBytes);
}
