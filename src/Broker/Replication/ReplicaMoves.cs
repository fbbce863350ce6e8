using System.Collections.Concurrent;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Replication;

/// <summary>Tracks the replica moves between log directories that are in progress.</summary>
internal sealed class ReplicaMoves(ReplicaManagerServices options, ReplicaManager replicas)
{
    /// <summary>The most that a move copies before it flushes.</summary>
    public const int PieceBytes = CopyTurns.MaxBytes / PiecesAtOnce;

    // One move can read its source while the other one flushes.
    private const int PiecesAtOnce = 2;

    private readonly ConcurrentDictionary<TopicPartition, ReplicaMove> _moves = new();
    private readonly ConcurrentDictionary<LogDirectory, MoveTurns> _pieces = new();

    public MoveThrottle Throttle { get; } = new(options.Time, options.MoveBytesPerSecond);

    /// <summary>The turns in which moves create and swap their logs.</summary>
    /// <remarks>A swap takes about twenty flushes, and its replica does not serve meanwhile. When a disk with 200 small
    /// logs is emptied, all copies are complete at once. Without turns, all 200 replicas would stop serving, and then
    /// wait for each other's flushes. The creation of a copy takes a turn too, so that no swap waits behind 200 of
    /// those.</remarks>
    public MoveTurns Swaps { get; } = new(atOnce: 1);

    /// <summary>Returns the turns in which moves copy a piece into a directory and flush it.</summary>
    /// <remarks>Without turns, 100 logs of 8 MB would reach the disk's queue at once, and producers would wait behind
    /// them.</remarks>
    public MoveTurns PiecesInto(LogDirectory target) => _pieces.GetOrAdd(target, static _ => new(PiecesAtOnce));

    /// <summary>Returns the replicas that are moving into a directory. Thread-safe.</summary>
    public IEnumerable<TopicPartition> Into(LogDirectory target) =>
        _moves.Values.Where(move => move.Target == target && !move.IsCancelled).Select(move => move.Name).Order();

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

        ReplicaMove? previous = _moves.GetValueOrDefault(name);
        if (previous is { IsCancelled: false } && previous.Target == target)
        {
            return ErrorCode.None;
        }

        previous?.Cancel();
        if (!CanMove(partition, target))
        {
            return ErrorCode.KafkaStorageError;
        }

        var move = new ReplicaMove(partition, target, options.Logs, this, new SlicePacer(options.Time));
        _moves[name] = move;
        ReplicationLogMessages.MoveStarted(options.Logger, name, target.Path);
        move.RunAsync(previous?.Ended ?? Task.CompletedTask).OwnedBy(options.OnStorageError);
        return ErrorCode.None;
    }

    public void Cancel(TopicPartition name) => _moves.GetValueOrDefault(name)?.Cancel();

    /// <summary>Cancels all moves, and completes when none uses its logs any more.</summary>
    public Task StopAsync()
    {
        ReplicaMove[] all = [.. _moves.Values.OrderBy(static move => move.Name)];
        Array.ForEach(all, static move => move.Cancel());
        return Task.WhenAll(all.Select(static move => move.Ended));
    }

    /// <summary>Stops serving a replica. Returns false if it was already removed.</summary>
    public Task<bool> DetachAsync(Partition partition) => replicas.DetachAsync(partition);

    /// <summary>Serves a detached replica again.</summary>
    public void Attach(TopicPartition name) => replicas.Attach(name);

    public void OnEnded(ReplicaMove move) => _moves.TryRemove(KeyValuePair.Create(move.Name, move));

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
