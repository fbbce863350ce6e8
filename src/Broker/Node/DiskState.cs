using System.Text.Json.Serialization;
using KRaftSharp.Broker.Integrity;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Space;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Broker.Node;

/// <summary>One directory of a node.</summary>
/// <param name="TotalBytes">The size of the volume, or 0 if the directory is offline.</param>
/// <param name="FreeBytes">The usable space on the volume.</param>
/// <param name="IsFull">True if the directory is offline for lack of space.</param>
/// <param name="Damaged">Null if no log has known damage.</param>
internal sealed record DiskState(
    string Path, bool IsOnline, long TotalBytes, long FreeBytes, bool IsFull = false,
    IReadOnlyList<DamagedLog>? Damaged = null)
{
    public const string InodeAdvice = "Delete files, such as a topic with many partitions. 'df -i' counts the inodes.";

    /// <summary>True while the directory is online, but refuses new records for lack of space.</summary>
    public bool IsBelowReserve { get; init; }

    /// <summary>True if that space is inodes, and not bytes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LacksInodes { get; init; }

    public static DiskState Of(LogDirectory directory, LogManager logs, ReplicaManager replicas, IStorage storage) =>
        directory.IsOnline && Of(directory.Path, storage) is { } state
            ? state with { Damaged = DamagedIn(directory, logs, replicas) }
            : new DiskState(directory.Path, false, 0, 0, directory.IsFull);

    /// <summary>Returns null if the disk has failed. The next write takes the directory offline.</summary>
    public static DiskState? Of(string path, IStorage storage)
    {
        try
        {
            (long total, long free) = storage.SpaceOf(path);
            DirectorySpace? space = (storage as GuardedStorage)?.Find(path);
            return new DiskState(path, true, total, free)
            {
                IsBelowReserve = space?.IsLow == true,
                LacksInodes = space?.LacksInodes == true,
            };
        }
        catch (StorageException)
        {
            return null;
        }
    }

    private static List<DamagedLog>? DamagedIn(LogDirectory directory, LogManager logs, ReplicaManager replicas)
    {
        List<DamagedLog>? damaged = null;
        foreach (PartitionLog log in logs.Logs)
        {
            if (log.Damage is [var first, ..] && logs.DirectoryOf(log.Directory) == directory)
            {
                RepairObstacle? obstacle = replicas.Get(log.TopicPartition)?.Fitness.Repair.Obstacle;
                (damaged ??= []).Add(new DamagedLog(
                    log.TopicPartition.ToString(), first.Describe(log.Directory), obstacle?.Reason,
                    obstacle?.IsLoss == true));
            }
        }

        return damaged;
    }
}
