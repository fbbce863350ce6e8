using System.Globalization;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>Health checks for disks, insecure listeners and lagging voters.</summary>
internal static class ResourceHealth
{
    private const double MinFreeRatio = 0.05;
    private const long MaxLagMs = 10_000;

    /// <param name="samples">The latest sample of each node.</param>
    /// <param name="quorum">The leader's view of the quorum, or null if no leader is reachable.</param>
    public static IEnumerable<HealthReason> Reasons(IReadOnlyList<NodeSample> samples, QuorumData? quorum)
    {
        List<string> offline =
        [
            .. from sample in samples
               from disk in sample.Disks
               where !disk.IsOnline
               select $"{sample.Node}:{disk.Path}",
        ];
        if (offline.Count > 0)
        {
            yield return new HealthReason(
                HealthStatus.Yellow, "offline-dirs",
                Pluralize(offline.Count, "log directory is", "log directories are") + " offline", offline);
        }

        List<string> full =
        [
            .. from sample in samples
               from disk in sample.Disks
               where disk.IsOnline && disk.FreeBytes < MinFreeRatio * disk.TotalBytes
               select string.Create(
                   CultureInfo.InvariantCulture,
                   $"{sample.Node}:{disk.Path} {100.0 * disk.FreeBytes / disk.TotalBytes:0.0}% free"),
        ];
        if (full.Count > 0)
        {
            yield return new HealthReason(
                HealthStatus.Yellow, "disk-nearly-full",
                Pluralize(full.Count, "disk is", "disks are") + " nearly full", full);
        }

        List<string> insecure = [.. samples.Where(one => one.AcceptsUnsignedTokens).Select(one => $"{one.Node}")];
        if (insecure.Count > 0)
        {
            yield return new HealthReason(
                HealthStatus.Yellow, "unsigned-tokens", Pluralize(insecure.Count, "node accepts", "nodes accept")
                    + " unsigned OAUTHBEARER tokens, so any client can log in as any user", insecure);
        }

        List<string> behind = quorum is null ? [] : [.. LaggingVoters(quorum).Select(replica => $"{replica.Id}")];
        if (behind.Count > 0)
        {
            yield return new HealthReason(
                HealthStatus.Yellow, "quorum-lag",
                Pluralize(behind.Count, "voter does", "voters do") + " not keep up with the metadata log", behind);
        }
    }

    /// <summary>Returns the lagging voters. The leader is always caught up, so its timestamp is the current
    /// time.</summary>
    private static IEnumerable<QuorumReplicaData> LaggingVoters(QuorumData quorum) =>
        quorum.Voters.FirstOrDefault(voter => voter.Id == quorum.Leader)?.LastCaughtUpMs is { } now
            ? quorum.Voters.Where(voter => voter.Lag > 0 && now - (voter.LastCaughtUpMs ?? 0) > MaxLagMs)
            : [];

    private static string Pluralize(int count, string one, string several) => $"{count} {(count == 1 ? one : several)}";
}
