using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Partitions;

// The flushes before an acknowledgement. A record may be acknowledged only when it is flushed, so the high watermark
// stops at FlushLimit until then. Appends and replication continue during a flush, and all records that arrive
// meanwhile share the next flush (group commit). A journal beside the logs would need fewer calls to the disk, but
// Kafka and earlier releases would not find its records after a power loss.
public sealed partial class Partition : IFlushWaiter
{
    // True from the request of a flush until OnFlushed, so a log is in FlushSlots at most once. _afterFlush is null
    // unless this is true.
    private bool _isFlushing;
    private Action<bool>? _afterFlush;
    private FlushDeadline? _flushDeadline;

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

    /// <summary>Asks for a flush if flush.messages demands one, and keeps the high watermark below the records that
    /// wait for it. After an append, call this before the high watermark is computed. On the strand.</summary>
    /// <param name="request">The scope of the request that has brought the records. The flushes of all its partitions
    /// start together when it ends.</param>
    internal void FlushIfDue(WakeScope request)
    {
        bool isDue = Log.IsFlushDue;
        _state.FlushLimit = isDue ? Log.RecoveryPoint : long.MaxValue;
        if (!isDue && !IsFlushOverdue())
        {
            return;
        }

        if (!_isFlushing)
        {
            _isFlushing = true;
            _services.Flushes.Add(LogDirectory, this, Log.TryShareFlush(), Fitness.TakeCopiedBytes());
        }

        request.RunFirst(_services.Flushes.Start);
    }

    string IFlushWaiter.Topic => TopicPartition.Topic;

    void IFlushWaiter.OnSlot() => _strand.Post(() => _ = FlushAsync(_services.NowMs));

    void IFlushWaiter.OnDiskCall() => _flushSteps++;

    void IFlushWaiter.OnShared(FlushShare share, WakeScope wakes)
    {
        // A busy strand may be in a write that hangs, so it must not keep the scope of the other logs open.
        if (!_strand.TryRun((_, _) => OnShareFlushed(share, wakes), null, null))
        {
            _strand.Post(() =>
            {
                using WakeScope own = _services.OpenWakes();
                OnShareFlushed(share, own);
            });
        }
    }

    private void FlushIfDue()
    {
        using WakeScope wakes = _services.OpenWakes();
        FlushIfDue(wakes);
    }

    private bool IsFlushOverdue() => FlushDeadline.AppliesTo(Log)
        && (_flushDeadline ??= new FlushDeadline(Log, _services.Time, _strand, FlushIfDue)).Check();

    private async Task FlushAsync(long startMs)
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
            _services.Flushes.Release(LogDirectory, this, startMs);
        }

        _strand.Post(() =>
        {
            using WakeScope wakes = _services.OpenWakes();
            OnFlushed(wakes);
        });
    }

    private void OnShareFlushed(FlushShare share, WakeScope wakes)
    {
        if (CanFlush)
        {
            share.Complete();
        }

        OnFlushed(wakes);
    }

    private void OnFlushed(WakeScope wakes)
    {
        Action<bool>? done = _afterFlush;
        (_isFlushing, _afterFlush) = (false, null);
        if (CanFlush)
        {
            FlushIfDue(wakes);
            Acknowledge(_state.AdvanceHighWatermark(_services.NowMs), wakes);
        }
        else
        {
            _waiting.FailAll(Log.IsOffline ? ErrorCode.KafkaStorageError : ErrorCode.NotLeaderOrFollower, wakes);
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
