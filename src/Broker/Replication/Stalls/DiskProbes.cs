using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication.Stalls;

/// <summary>Test writes, which show whether a folder hangs although no record is written to it. Belongs to the strand
/// of the <see cref="DiskMonitor"/>.</summary>
/// <remarks>A test writes one byte to a file and deletes the file, on a thread of its own. It has no result: a test
/// that has not returned after some ticks is the finding.</remarks>
internal sealed class DiskProbes(IStorage storage, Strand strand, Action<Action> spawn)
{
    private readonly Dictionary<(string Folder, bool Flushes), long> _startTicks = [];

    public bool IsIdle => _startTicks.Count == 0;

    /// <summary>Tests the log directory of a replica, with a flush if its records need one.</summary>
    public void StartInDirectory(Partition partition, long tick)
    {
        Start(partition.LogDirectory, flushes: false, tick);
        if (NeedsFlushes(partition))
        {
            Start(partition.LogDirectory, flushes: true, tick);
        }
    }

    /// <summary>Tests the replica's own folder.</summary>
    public void StartInFolder(Partition partition, long tick) =>
        Start(partition.Log.Directory, NeedsFlushes(partition), tick);

    /// <summary>Returns the tick at which the oldest running test began that concerns a replica, or null.</summary>
    public long? RunningSince(Partition partition)
    {
        if (IsIdle)
        {
            return null;
        }

        bool flushes = NeedsFlushes(partition);
        long oldest = Math.Min(
            _startTicks.GetValueOrDefault((partition.Log.Directory, flushes), long.MaxValue),
            Math.Min(
                _startTicks.GetValueOrDefault((partition.LogDirectory, false), long.MaxValue),
                _startTicks.GetValueOrDefault((partition.LogDirectory, flushes), long.MaxValue)));
        return oldest == long.MaxValue ? null : oldest;
    }

    public static bool NeedsFlushes(Partition partition) => partition.Log.Options.FlushMessages != long.MaxValue;

    private void Start(string folder, bool flushes, long tick)
    {
        if (_startTicks.TryAdd((folder, flushes), tick))
        {
            spawn(() =>
            {
                Write($"{folder}/{(flushes ? ".flush-test" : ".write-test")}", flushes);
                strand.Post(() => _startTicks.Remove((folder, flushes)));
            });
        }
    }

    private void Write(string path, bool flushes)
    {
        try
        {
            using ScratchFile scratch = new(storage, path);
            scratch.Append([0]);
            if (flushes)
            {
                scratch.File.Flush();
            }
        }
        catch (StorageException)
        {
            // A disk that returns an error does not hang, so the test has nothing to report. The next write of a log
            // gets the error too, and takes the directory offline.
        }
    }
}
