using System.Globalization;
using KRaftSharp.Client.Admin;
using KRaftSharp.Log.Space;
using TieredTopics = KRaftSharp.Quorum.Configs.TieredTopics;

namespace KRaftSharp.Operations.Copying;

/// <summary>Checks for a <see cref="CopyPlan"/> that a mirror or a restore fits on the disks of its cluster.</summary>
/// <remarks>It compares the sum of all replicas with the sum of the free space, and the largest partition with the
/// single disks. It counts the least that the copy needs, so it objects only to a copy that cannot fit.</remarks>
internal static class DiskRoom
{
    /// <summary>Returns the value for <see cref="Destination.Room"/>.</summary>
    /// <param name="isCopy">True for a topic whose bytes belong to the copy.</param>
    public static long[] Of(IEnumerable<LogDirDescription> dirs, Func<string, bool> isCopy)
    {
        LogDirDescription[] usable = [.. dirs.Where(dir => dir.State.IsOk && !dir.IsCordoned)];
        return Array.Exists(usable, dir => dir.UsableBytes < 0)
            ? []
            : Array.ConvertAll(usable, dir => FreeOf(dir)
                + dir.Replicas.Where(one => isCopy(one.Partition.Topic)).Sum(one => one.SizeBytes));
    }

    /// <summary>Returns the free bytes without the reserve that a broker keeps by default.</summary>
    public static long FreeOf(LogDirDescription dir) =>
        Math.Max(dir.UsableBytes - DirectorySpace.DefaultReserve(dir.TotalBytes), 0);

    public static IEnumerable<PlanItem> Check(
        IEnumerable<OriginalTopic> topics, Dictionary<ConfigResource, Dictionary<string, string>> configs,
        Destination here)
    {
        (double Size, int Replicas)[] logs =
        [
            .. from topic in topics
               let limit = LocalLimit(configs[ConfigResource.Topic(topic.NewName)], here.Defaults)
               from size in topic.Sizes
               select (Math.Min(size, limit), Math.Max(here.ReplicasOf(topic), 1)),
        ];
        if (logs.Length == 0 || here.Room.Count == 0)
        {
            return [];
        }

        (double needed, double room) = (logs.Sum(log => log.Size * log.Replicas), here.Room.Sum(one => (double)one));
        string detail = $"the replicas need at least {Amounts.Bytes(needed)}, and the disks have {Amounts.Bytes(room)}";
        (double largest, int replicas) = logs.Max();
        if (here.Room.Count(one => one >= largest) < Math.Min(replicas, here.Room.Count))
        {
            detail += $"; too few disks have free space for a partition of {Amounts.Bytes(largest)}";
        }
        else if (needed <= room)
        {
            return [PlanItem.Copied(PlanKinds.Cluster, "", detail)];
        }

        return [new(PlanKinds.Cluster, "", PlanResults.NoRoom, detail, "Add disk space, or choose fewer topics")];
    }

    /// <summary>Returns the most bytes of a partition that count. A tiered partition needs only one segment and its
    /// local retention in bytes, however long it is. Any other needs its whole size.</summary>
    private static double LocalLimit(Dictionary<string, string> configs, ClusterDefaults defaults)
    {
        return TieredTopics.IsEnabled(configs) && (Number("local.retention.ms") >= 0 || LocalBytes() >= 0)
            ? Number("segment.bytes") + (Number("local.retention.ms") >= 0 ? 0 : LocalBytes())
            : double.MaxValue;

        double LocalBytes() => Number("local.retention.bytes");

        double Number(string key) => double.Parse(
            configs.GetValueOrDefault(key) ?? defaults.Of(ConfigResourceType.Topic, key) ?? "-1",
            CultureInfo.InvariantCulture);
    }
}
