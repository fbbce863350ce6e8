using System.Runtime.ExceptionServices;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Directories;

/// <summary>The logs of one directory, while the threads of a start open them.</summary>
internal sealed class OpeningLogs(DirectoryScan scan, LogOpenOptions[] found)
{
    private readonly PartitionLog[] _opened = new PartitionLog[found.Length];
    private ExceptionDispatchInfo? _failure;

    public DirectoryScan Scan => scan;

    public int Count => found.Length;

    public int OpenedCount => _opened.Count(static log => log is not null);

    /// <summary>Keeps a failure of the disk for <see cref="Result"/>, so that other directories go on.</summary>
    public void Open(Action<int, Action<int>> forEach, List<DirectoryScan> all)
    {
        try
        {
            if (scan.WasUsedByOtherSoftware)
            {
                // Kafka or an older release has used the directory, and may have deleted segments without a checkpoint
                // of the log start. Against our outdated manifest, that would look like a loss on all replicas.
                forEach(found.Length, i => SegmentManifest.Delete(found[i].Storage, found[i].Directory));
            }

            forEach(found.Length, i => _opened[i] = PartitionLog.Open(scan.Complete(found[i], all)));
        }
        catch (StorageException error)
        {
            _failure = ExceptionDispatchInfo.Capture(error);
            Array.ForEach(_opened, static log => log?.Dispose());
        }
    }

    /// <exception cref="StorageException">The disk failed.</exception>
    public PartitionLog[] Result()
    {
        _failure?.Throw();
        return _opened;
    }
}
