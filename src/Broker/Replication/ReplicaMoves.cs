using System.Collections.Concurrent;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Replication;

/// <summary>Tracks the replica moves between log directories that are in progress.</summary>
internal sealed class ReplicaMoves(ReplicaManagerServices options, ReplicaManager replicas) : IDisposable
{
    private readonly ConcurrentDictionary<TopicPartition, ReplicaMove> _moves = new();

    public MoveThrottle Throttle { get; } = new(options.Time, options.MoveBytesPerSecond);

    public MoveTurns Turns { get; } = new();

    /// <summary>Returns the replicas that are moving into a directory. Thread-safe.</summary>
    public IEnumerable<TopicPartition> Into(LogDirectory target) =>
        _moves.Where(move => move.Value.Target == target).Select(move => move.Key).Order();

    /// <summary>Starts a move unless the replica is already in the target. Cancels a move to any other
    /// directory.</summary>
    public ErrorCode Start(Partition partition, LogDirectory target)
    {
        TopicPartition name = partition.TopicPartition;
        if (options.Logs.DirectoryOf(partition.Log.Directory) == target)
        {
            Cancel(name);
            return ErrorCode.None;
        }

        if (_moves.TryGetValue(name, out ReplicaMove? running))
        {
            if (running.Target == target)
            {
                return ErrorCode.None;
            }

            Cancel(name);
        }

        if (!CanMove(partition, target))
        {
            return ErrorCode.KafkaStorageError;
        }

        var move = new ReplicaMove(partition, target, options.Logs, this, new SlicePacer(options.Time));
        _moves[name] = move;
        ReplicationLogMessages.MoveStarted(options.Logger, name, target.Path);
        move.RunAsync().OwnedBy(options.OnStorageError);
        return ErrorCode.None;
    }

    public void Cancel(TopicPartition name)
    {
        if (_moves.TryRemove(name, out ReplicaMove? move))
        {
            move.Cancel();
            options.Logs.DropFuture(options.Logs.Future(name));
        }
    }

    public void Dispose()
    {
        foreach (TopicPartition name in _moves.Keys)
        {
            Cancel(name);
        }
    }

    /// <summary>Stops serving a replica. Returns false if it was already removed.</summary>
    public Task<bool> DetachAsync(Partition partition) => replicas.DetachAsync(partition);

    /// <summary>Serves a detached replica again.</summary>
    public void Attach(TopicPartition name) => replicas.Attach(name);

    public void Ended(ReplicaMove move) => _moves.TryRemove(KeyValuePair.Create(move.Name, move));

    public bool IsFull(LogDirectory directory) => options.SpaceOf(directory.Path)?.IsLow == true;

    public void Failed(Exception error) => options.OnStorageError(error);

    private bool CanMove(Partition partition, LogDirectory target)
    {
        try
        {
            return options.Logs.CanMove(partition.Log, target);
        }
        catch (StorageException error)
        {
            Failed(error);
            return false;
        }
    }
}
