using System.Globalization;
using KRaftSharp.Broker.Node;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>Health checks for disks that are full or nearly full.</summary>
internal static class SpaceHealth
{
    private const double MinFreeRatio = 0.05;

    public static IEnumerable<HealthReason> Reasons(IReadOnlyList<NodeSample> samples)
    {
        if (Describe(samples, static one => one.Disks.Where(disk => disk.IsBelowReserve)) is [_, ..] full)
        {
            bool hasRoom = samples.Any(one => one.Disks.Any(disk => disk is { IsOnline: true, IsBelowReserve: false }));
            yield return HealthCodes.DiskFull.Finding(
                $"{Subject(full)} full, so new records are refused there", full, isRed: !hasRoom) with
            {
                Details =
                [
                    .. full,
                    samples.Any(one => one.Disks.Any(disk => disk.LacksInodes))
                        ? DiskState.InodeAdvice
                        : HealthCodes.DiskFull.Remedy,
                ],
            };
        }

        if (Describe(samples, static one => one.Disks.Where(disk => !disk.IsBelowReserve && IsNearlyFull(disk)))
            is [_, ..] near)
        {
            yield return HealthCodes.DiskNearlyFull.Finding($"{Subject(near)} nearly full", near) with
            {
                Details = [.. near, HealthCodes.DiskNearlyFull.Remedy],
            };
        }

        if (Describe(samples, FullMetadataDisk) is [_, ..] metadata)
        {
            yield return HealthCodes.MetadataDiskFull.Finding(
                $"{Subject(metadata)} too full for the metadata", metadata) with
            {
                Details = [.. metadata, HealthCodes.MetadataDiskFull.Remedy],
            };
        }
    }

    private static bool IsNearlyFull(DiskState disk) => disk.FreeBytes < MinFreeRatio * disk.TotalBytes;

    private static DiskState[] FullMetadataDisk(NodeSample sample) =>
        sample.MetadataDisk is { } own && (own.IsBelowReserve || IsNearlyFull(own))
        && !sample.Disks.Any(disk => disk.Path == own.Path)
            ? [own]
            : [];

    private static List<string> Describe(
        IReadOnlyList<NodeSample> samples, Func<NodeSample, IEnumerable<DiskState>> choose) =>
    [
        .. from sample in samples
           from disk in choose(sample)
           where disk.IsOnline
           select string.Create(
               CultureInfo.InvariantCulture,
               $"{sample.Node}:{disk.Path} {100.0 * disk.FreeBytes / Math.Max(1, disk.TotalBytes):0.0}% free")
               + (disk.LacksInodes ? ", but too few inodes" : ""),
    ];

    private static string Subject(List<string> disks) => disks.Count == 1 ? "1 disk is" : $"{disks.Count} disks are";
}
