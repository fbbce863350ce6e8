using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Sessions;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Log;

namespace KRaftSharp.Broker.Replication.Reading;

/// <summary>Brings the records of a throttled replica into the page cache, on another thread, before a fetch reads
/// them.</summary>
/// <remarks>A move copies old records, which are on the disk. The same fetch serves the follower's in-sync replicas, so
/// their producers would wait for each of those reads.</remarks>
internal static class Preloads
{
    private const int Running = -1;
    private const int Unlimited = int.MaxValue;
    private const int MaxReadBytes = 4 * 1024 * 1024;

    // One of them is a reserve, because the size of the last read is not known before it.
    private const int ReadsPerLoad = 3;

    /// <summary>Returns true if the entry may be read. Otherwise the follower's gate is signalled when it may.
    /// </summary>
    public static bool IsReady(FetchEntry entry, int followerId, PartitionServices services)
    {
        PartitionLog log = entry.Partition!.Log;
        if (services.Offload is not { } offload || entry.FetchOffset >= log.LogEndOffset)
        {
            return true;
        }

        if (entry.PreloadedBytes == 0)
        {
            entry.PreloadedBytes = Running;
            Start(entry, log, services.FollowerGate(followerId), offload);
        }

        return entry.PreloadedBytes > 0;
    }

    /// <summary>Counts records that went into a response.</summary>
    public static void Use(FetchEntry entry, int bytes)
    {
        if (entry.PreloadedBytes is > 0 and int left)
        {
            entry.PreloadedBytes = Math.Max(0, left - bytes);
        }
    }

    private static void Start(FetchEntry entry, PartitionLog log, FollowerGate gate, Action<Action> offload)
    {
        (long offset, int readBytes) = (entry.FetchOffset, Math.Clamp(entry.MaxBytes, 1, MaxReadBytes));
        offload(() =>
        {
            // Without a length, either the rest is new and so cached, or the fetch has an error to report.
            entry.PreloadedBytes = log.Preload(offset, ReadsPerLoad * readBytes) is { } bytes
                ? Math.Min(bytes, (ReadsPerLoad - 1) * readBytes)
                : Unlimited;
            using WakeScope wakes = WakeList.Open();
            gate.Signal(wakes);
        });
    }
}
