using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Quorum.Raft.Driver.Files;
using KRaftSharp.Quorum.Raft.Messages;

namespace KRaftSharp.Quorum.Raft.Driver;

/// <summary>Assembles a snapshot from the chunks that the leader sends.</summary>
internal sealed class SnapshotDownload(MetadataLog log) : IDisposable
{
    private IStorageFile? _file;
    private LogPoint _id;

    /// <summary>Writes a chunk. After the last one, restarts the log at the end of the snapshot.</summary>
    /// <returns>The result, as an input for the replica.</returns>
    public RaftInput Write(LogPoint id, long position, ReadOnlySpan<byte> bytes, bool isLast)
    {
        if (position == 0)
        {
            Dispose();
            _file = log.Snapshots.CreateDownload(id);
            _id = id;
        }

        if (_file is not { } file || _id != id || file.Length != position)
        {
            Dispose();
            return new RaftInput.SnapshotRejected(id);
        }

        file.Write(bytes, position);
        if (!isLast)
        {
            return new RaftInput.SnapshotProgress(id, position + bytes.Length);
        }

        if (!SnapshotFileReader.IsComplete(file))
        {
            Dispose();
            return new RaftInput.SnapshotRejected(id);
        }

        // The rename must not reach the disk before the content; this is rare, so the strand waits.
        file.Flush();
        file.Dispose();
        _file = null;
        log.Snapshots.Publish(file.Path, id);
        log.StartAt(id);
        return new RaftInput.SnapshotInstalled(id);
    }

    /// <summary>Discards the download in progress.</summary>
    public void Dispose()
    {
        if (_file is { } file)
        {
            _file = null;
            file.Dispose();
            log.Snapshots.Discard(file.Path);
        }
    }
}
