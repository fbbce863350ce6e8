using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Raft.Driver.Context;
using KRaftSharp.Quorum.Raft.Driver.Files;

namespace KRaftSharp.Quorum.Raft.Driver.Repair;

/// <summary>Replaces damaged files of a running node by a snapshot of the metadata in its memory.</summary>
/// <remarks>A node that has applied the records up to offset 900 still has their effect in its image. If the batch at
/// offset 500 turns out to be corrupt, the node writes a snapshot at 900 and drops the log before it. Followers that
/// ask for offset 500 then get the snapshot. A node that has not applied the corrupt records must stop. Runs on the
/// driver's strand. See docs/internals/metadata-damage.md.</remarks>
/// <param name="requestSnapshot">Asks for a snapshot that reaches an offset. Returns false if the node has not applied
/// the records before it.</param>
/// <param name="resign">Gives up the leadership, if this node has it.</param>
internal sealed class RunningRepair(
    DriverContext context, MetadataLog log, Func<long, bool> requestSnapshot, Action resign)
{
    /// <summary>The offset that a snapshot must reach, or null if no damage is known.</summary>
    private long? _neededEnd;
    private long _resignAtMs;

    /// <summary>Reports that the batch at an offset cannot be read.</summary>
    /// <exception cref="StorageException">The node has no other copy of it, and must stop.</exception>
    public void OnUnreadable(long offset) =>
        Repair(offset + 1, () => $"{log.PathOf(offset)} is corrupt at offset {offset}");

    /// <summary>Tests a snapshot, and starts the repair if the newest one is damaged.</summary>
    /// <exception cref="StorageException">The node has no other copy of it, and must stop.</exception>
    public bool Verify(LogPoint snapshot)
    {
        if (log.Snapshots.Damaged != snapshot && log.Snapshots.IsIntact(snapshot))
        {
            return true;
        }

        if (snapshot == log.LatestSnapshot)
        {
            log.Snapshots.Damaged = snapshot;
            Repair(snapshot.EndOffset, () => $"{log.Snapshots.PathOf(snapshot)} is corrupt or missing");
        }

        return false;
    }

    /// <summary>Drops the damaged files if an intact snapshot covers them. Followers then get that snapshot.</summary>
    public void TryFinish()
    {
        if (log.LatestSnapshot is { } latest && latest.EndOffset >= _neededEnd && log.Snapshots.Damaged != latest
            && Verify(latest))
        {
            _neededEnd = null;
            log.DropBefore(latest.EndOffset);
            context.Logger.Repaired(context.Options.NodeId, latest);
        }
    }

    private void Repair(long neededEnd, Func<string> describe)
    {
        long nowMs = context.Time.MonotonicMs();
        if (_neededEnd is null)
        {
            _resignAtMs = nowMs + context.Options.FetchTimeoutMs;
        }

        if (_neededEnd is null || neededEnd > _neededEnd)
        {
            _neededEnd = neededEnd;
            context.Logger.DamageFound(context.Options.NodeId, describe());
            log.Roll(); // only a whole segment can be deleted
        }

        TryFinish();
        if (_neededEnd is not { } end)
        {
            return;
        }

        if (!requestSnapshot(end))
        {
            throw new StorageException($"{describe()}, and this node does not have those records in memory. Check the "
                + "disk and start the node again: it then copies them from the leader.");
        }

        if (nowMs >= _resignAtMs)
        {
            _resignAtMs = nowMs + context.Options.FetchTimeoutMs;
            resign();
        }
    }
}
