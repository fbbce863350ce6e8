using KRaftSharp.Broker.Integrity;
using KRaftSharp.Broker.Node;
using KRaftSharp.Log;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>Health checks for disks, damaged logs, insecure listeners and lagging voters.</summary>
internal static class ResourceHealth
{
    private const long MaxLagMs = 10_000;
    private const int MaxNamedLogs = 10;

    private const string StuckAdvice = "Remove that cause, or restore a backup. 'kraftsharp partitions accept-loss "
        + "TOPIC' shows the offsets that you would otherwise give up.";

    /// <param name="samples">The latest sample of each node.</param>
    /// <param name="quorum">The leader's view of the quorum, or null if no leader is reachable.</param>
    public static IEnumerable<HealthReason> Reasons(IReadOnlyList<NodeSample> samples, QuorumData? quorum)
    {
        (int Node, DiskState Disk)[] offline =
        [
            .. from sample in samples
               from disk in sample.Disks
               where !disk.IsOnline
               select (sample.Node, disk),
        ];
        if (offline.Length > 0)
        {
            yield return HealthCodes.OfflineDirs.Finding(
                Pluralize(offline.Length, "log directory is", "log directories are") + " offline",
                Array.ConvertAll(offline, one => $"{one.Node}:{one.Disk.Path}")) with
            {
                Details = Array.ConvertAll(offline, one => Advise(one.Node, one.Disk)),
            };
        }

        if (DamagedLogs(samples) is { } damaged)
        {
            yield return damaged;
        }

        foreach (HealthReason reason in SpaceHealth.Reasons(samples))
        {
            yield return reason;
        }

        List<string> insecure = [.. samples.Where(one => one.AcceptsUnsignedTokens).Select(one => $"{one.Node}")];
        if (insecure.Count > 0)
        {
            yield return HealthCodes.UnsignedTokens.Finding(
                Pluralize(insecure.Count, "node accepts", "nodes accept")
                    + " unsigned OAUTHBEARER tokens, so any client can authenticate as any user", insecure);
        }

        List<string> behind = quorum is null ? [] : [.. LaggingVoters(quorum).Select(replica => $"{replica.Id}")];
        if (behind.Count > 0)
        {
            yield return HealthCodes.QuorumLag.Finding(
                Pluralize(behind.Count, "voter does", "voters do") + " not keep up with the metadata log", behind) with
            {
                Details = LaggingVoters(quorum!).Any(voter => HasNewDisk(quorum!, voter))
                    ? [.. LaggingVoters(quorum!).Select(voter => Advise(quorum!, voter))]
                    : null,
            };
        }
    }

    private static HealthReason? DamagedLogs(IReadOnlyList<NodeSample> samples)
    {
        (int Node, DamagedLog Log)[] all =
        [
            .. from sample in samples
               from disk in sample.Disks
               from log in disk.Damaged ?? []
               orderby !log.IsLoss
               select (sample.Node, log),
        ];
        (int Node, DamagedLog Log)[] named = [.. all.Take(MaxNamedLogs)];
        return all.Length == 0 ? null : HealthCodes.DamagedLogs.Finding(
            Pluralize(all.Length, "replica has", "replicas have") + " corrupt or lost records",
            Array.ConvertAll(named, one => $"{one.Node}:{one.Log.Partition}"), isRed: all[0].Log.IsLoss) with
        {
            Details =
            [
                .. named.Select(one => $"Node {one.Node}: {one.Log.Description}"
                    + (one.Log.Obstacle is { } obstacle ? $" The repair waits, because {obstacle}." : "")),
                .. named.Select(one => one.Log.Obstacle is null ? DamagedRange.Advice : StuckAdvice).Distinct(),
            ],
        };
    }

    private static string Advise(int node, DiskState disk) => disk.IsFull
        ? $"The disk of {disk.Path} on node {node} is full. Enlarge it or remove other files, then restart the node. "
            + "Retention deletes nothing in an offline directory."
        : $"The disk of {disk.Path} on node {node} has failed. Repair or replace it, then restart the node.";

    // A voter is known by its id and its directory, so a node that returns with a new disk is only an observer.
    private static bool HasNewDisk(QuorumData quorum, QuorumReplicaData voter) =>
        quorum.Observers.Any(one => one.Id == voter.Id && one.DirectoryId != voter.DirectoryId);

    private static string Advise(QuorumData quorum, QuorumReplicaData voter) => HasNewDisk(quorum, voter)
        ? $"Node {voter.Id} has a new metadata disk, and is an observer now. To make it a voter again, run 'kraftsharp "
            + $"quorum remove-voter {voter.Id}', and then 'kraftsharp quorum add-voter {voter.Id} --listener "
            + "NAME=HOST:PORT'."
        : $"Node {voter.Id} does not keep up.";

    /// <summary>Returns the lagging voters. The leader is always caught up, so its timestamp is the current
    /// time.</summary>
    private static IEnumerable<QuorumReplicaData> LaggingVoters(QuorumData quorum) =>
        quorum.Voters.FirstOrDefault(voter => voter.Id == quorum.Leader)?.LastCaughtUpMs is { } now
            ? quorum.Voters.Where(voter => voter.Lag > 0 && now - (voter.LastCaughtUpMs ?? 0) > MaxLagMs)
            : [];

    private static string Pluralize(int count, string one, string several) => $"{count} {(count == 1 ? one : several)}";
}
