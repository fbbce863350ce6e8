using KRaftSharp.Log.Directories;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>Writes the log start offsets of a directory to their checkpoint file on demand. Any thread.</summary>
/// <remarks>DeleteRecords only moves the log start in memory. After a crash before the next periodic checkpoint, the
/// deleted records would be back. So a replica confirms a deletion only after this write. Calls that arrive while their
/// directory's file is being written share the next write.</remarks>
internal sealed class LogStartSaver(LogManager logs, Action<Exception> onStorageError)
{
    private readonly Strand _strand = new() { OnFatalError = onStorageError };

    // The callbacks that wait for the next write, by directory. A directory has an entry, even an empty one, as long as
    // its file is being written.
    private readonly Dictionary<string, List<Action>> _waiting = [];

    /// <summary>Calls back on any thread, with true if the replica's present log start is on its disk.</summary>
    public void Save(Partition partition, Action<bool> done)
    {
        (long start, string directory) = (partition.Log.LogStartOffset, partition.LogDirectory);
        _strand.Post(() =>
        {
            bool isIdle = _waiting.TryAdd(directory, []);
            _waiting[directory].Add(() => done(partition.Log.DurableStartOffset >= start));
            if (isIdle)
            {
                WriteNext(directory);
            }
        });
    }

    private void WriteNext(string directory)
    {
        if (_waiting.Remove(directory, out List<Action>? callbacks) && callbacks.Count > 0)
        {
            _waiting[directory] = [];
            _ = WriteAsync(directory, callbacks);
        }
    }

    private async Task WriteAsync(string directory, List<Action> callbacks)
    {
        try
        {
            await logs.CheckpointLogStartsAsync(directory);
        }
        catch (Exception error)
        {
            onStorageError(error);
        }

        _strand.Post(() => WriteNext(directory));
        callbacks.ForEach(static callback => callback());
    }
}
