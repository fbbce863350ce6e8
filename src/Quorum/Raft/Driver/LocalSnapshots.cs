using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Raft.Driver.Context;
using KRaftSharp.Quorum.Raft.Driver.Files;
using KRaftSharp.Quorum.Raft.Driver.Repair;

namespace KRaftSharp.Quorum.Raft.Driver;

/// <summary>Publishes locally written snapshots and then applies retention to the log.</summary>
internal sealed class LocalSnapshots(
    DriverContext context, MetadataLog log, RunningRepair repair, Action<Exception> failed)
{
    /// <summary>The end offset of the last started snapshot, or -1 if it is finished. Any thread.</summary>
    private long _begunEndOffset = -1;
    private bool _isClosed;

    /// <summary>Completes when the last frozen snapshot has been flushed.</summary>
    public Task Completion { get; private set; } = Task.CompletedTask;

    /// <summary>Called on the strand after a snapshot is published.</summary>
    public Action? Added { get; set; }

    /// <summary>Starts a snapshot. Any thread. Returns null if one with the same or a higher offset was started. A
    /// second writer could overwrite its file, which would then be published before it is durable.</summary>
    public ISnapshotWriter? Create(LogPoint id, long lastContainedTimestampMs)
    {
        long begun = Interlocked.Read(ref _begunEndOffset);
        if (begun >= id.EndOffset || Interlocked.CompareExchange(ref _begunEndOffset, id.EndOffset, begun) != begun)
        {
            return null;
        }

        return new SnapshotFileWriter(
            id,
            log.Snapshots.CreatePart(id),
            lastContainedTimestampMs,
            context.Options.MaxBatchBytes,
            context.Time,
            log.Voters.At(id.EndOffset),
            writer => context.Strand.Post(() => Finish(writer)),
            writer => context.Strand.Post(() => Discard(writer)));
    }

    /// <summary>Stops publishing. Unfinished files stay on disk, as after a crash. On the strand.</summary>
    public void Close() => _isClosed = true;

    private void Finish(SnapshotFileWriter writer)
    {
        if (_isClosed)
        {
            writer.File.Dispose();
        }
        else
        {
            Completion = FinishAsync(writer, Completion);
        }
    }

    private async Task FinishAsync(SnapshotFileWriter writer, Task previous)
    {
        try
        {
            await previous;
            await writer.File.FlushAsync();
        }
        catch (StorageException error)
        {
            context.Strand.Post(() => failed(error));
            return;
        }

        context.Strand.Post(() => Publish(writer));
    }

    private void Publish(SnapshotFileWriter writer)
    {
        LogPoint id = writer.SnapshotId;
        if (id.EndOffset < log.StartOffset || !log.Snapshots.IsWanted(id)
            || id.EndOffset > log.EndOffsetForEpoch(id.Epoch).EndOffset)
        {
            Discard(writer); // superseded by a snapshot from the leader, or by a truncation
            return;
        }

        writer.File.Dispose();
        log.Snapshots.Publish(writer.File.Path, id);
        log.Snapshots.Add(id);
        context.Logger.SnapshotFrozen(context.Options.NodeId, id, writer.SizeBytes);
        _ = Interlocked.CompareExchange(ref _begunEndOffset, -1, id.EndOffset);
        repair.TryFinish();
        long nowMs = context.Time.WallClockMs();
        log.Clean(old => nowMs - TimestampOf(old));
        Added?.Invoke();
    }

    // A damaged snapshot counts as very old, so that retention removes it.
    private long TimestampOf(LogPoint id)
    {
        if (!log.Snapshots.IsIntact(id))
        {
            context.Logger.DamageFound(context.Options.NodeId, $"{log.Snapshots.PathOf(id)} is corrupt or missing");
            return 0;
        }

        using SnapshotFileReader reader = new(id, log.Snapshots.Open(id));
        return reader.LastContainedTimestampMs;
    }

    private void Discard(SnapshotFileWriter writer)
    {
        writer.File.Dispose();
        log.Snapshots.Discard(writer.File.Path);
        _ = Interlocked.CompareExchange(ref _begunEndOffset, -1, writer.SnapshotId.EndOffset);
    }
}
