using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Partitions;

// The flushes for flush.messages. A record may be acknowledged only when it is flushed, so the high watermark stops at
// FlushLimit until then. Appends and replication continue during a flush, and all records that arrive meanwhile share
// the next flush (group commit). An extra journal with direct writes was 1.4 times as fast in a benchmark in C, but it
// would write all records twice.
public sealed partial class Partition : IFlushWaiter
{
    private AckQueue? _leaderAcks; // appends with acks=1
    private Action<bool>? _afterFlush;
    private bool _isFlushing;

    private bool CanFlush =>
        _state.Role != PartitionRole.None && !Log.IsOffline && !Log.IsClosed && !_services.Flushes.IsClosed;

    /// <summary>Flushes if that is due. Calls back on the strand, with false if the log cannot be flushed.</summary>
    internal void Flush(Action<bool> done) => _strand.Post(() =>
    {
        FlushIfDue();
        if (_isFlushing)
        {
            _afterFlush += done;
        }
        else
        {
            done(CanFlush);
        }
    });

    void IFlushWaiter.OnSlot() => _strand.Post(() => _ = FlushAsync());

    void IFlushWaiter.OnDiskCall() => _flushSteps++;

    void IFlushWaiter.OnShared(FlushShare share) => _strand.Post(() =>
    {
        if (CanFlush)
        {
            share.Complete();
        }

        OnFlushed();
    });

    /// <summary>Starts a flush if flush.messages demands one, and keeps the high watermark below the records that wait
    /// for it. After an append, call this before the high watermark is computed.</summary>
    private void FlushIfDue()
    {
        bool isDue = Log.IsFlushDue;
        _state.FlushLimit = isDue ? Log.RecoveryPoint : long.MaxValue;
        if (isDue && !_isFlushing)
        {
            _isFlushing = true;
            _services.Flushes.Acquire(LogDirectory, this, Log.TryShareFlush());
        }
    }

    private async Task FlushAsync()
    {
        _flushSteps++;
        try
        {
            if (CanFlush)
            {
                await Log.FlushRecordsAsync();
            }
        }
        catch (StorageException)
        {
            // The log is offline or closed, which OnFlushed handles.
        }
        catch (Exception error)
        {
            _services.OnStorageError(error);
            return;
        }
        finally
        {
            _flushSteps++;
            _services.Flushes.Release(LogDirectory);
        }

        _strand.Post(OnFlushed);
    }

    private void OnFlushed()
    {
        Action<bool>? done = _afterFlush;
        (_isFlushing, _afterFlush) = (false, null);
        if (CanFlush)
        {
            using WakeScope wakes = _services.OpenWakes();
            FlushIfDue();
            _leaderAcks?.Release(_state.FlushLimit, ErrorCode.None, wakes);
            if (_state.AdvanceHighWatermark(_services.NowMs))
            {
                MoveHighWatermark(wakes);
            }
        }
        else
        {
            using WakeScope wakes = _services.OpenWakes();
            FailAppends(Log.IsOffline ? ErrorCode.KafkaStorageError : ErrorCode.NotLeaderOrFollower, wakes);
            OnWritten();
        }

        done?.Invoke(CanFlush);
        MarkIfFlushed();
    }

    private void MarkIfFlushed()
    {
        if (Log.FlushMarker.IsWanted && CanFlush && _state.Isr.Contains(_services.Options.BrokerId))
        {
            Log.FlushMarker.SetIfFlushed();
        }
    }

    private void FailAppends(ErrorCode error, WakeScope wakes)
    {
        _acks.FailAll(error, wakes);
        _leaderAcks?.FailAll(error, wakes);
    }

    private void OnWritten()
    {
        if (Log.Failure is { } failure)
        {
            GoOffline(failure);
        }
    }

    private void GoOffline(StorageException error)
    {
        ReplicationLogMessages.StorageFailed(_services.Logger, TopicPartition, error);
        _services.OnStorageError(error);
    }
}
