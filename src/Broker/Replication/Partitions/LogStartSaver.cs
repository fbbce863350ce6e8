using KRaftSharp.Log.Directories;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>Checkpoints log starts on demand, so that a replica confirms a deletion only when no crash can undo it.
/// Requests that arrive during a write of their directory share the next one. Any thread.</summary>
internal sealed class LogStartSaver(LogManager logs, Action<Exception> onStorageError)
{
    private readonly Strand _strand = new() { OnFatalError = onStorageError };

    // Has a key for each directory that is being written.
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
