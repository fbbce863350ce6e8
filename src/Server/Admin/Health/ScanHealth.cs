using KRaftSharp.Log.Conditions;
using KRaftSharp.Operations;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>The health check for scrubbing, the background scans of the logs for corruption.</summary>
internal static class ScanHealth
{
    public static IEnumerable<HealthReason> Reasons(IReadOnlyList<NodeSample> samples)
    {
        NodeSample[] failed = [.. samples.Where(sample => sample.Scan?.Failure is not null)];
        if (failed.Length > 0)
        {
            yield return HealthCodes.ScanIncomplete.Finding(
                $"Scrubbing has left out files on {Amounts.Of(failed.Length, "node")}",
                Array.ConvertAll(failed, sample => $"{sample.Node}")) with
            {
                Details =
                [
                    .. failed.Select(sample => $"Node {sample.Node}: {sample.Scan!.Failure}"),
                    HealthCodes.ScanIncomplete.Remedy,
                ],
            };
        }
    }

    /// <summary>Returns the scans of the brokers that have completed one or found something, or null.</summary>
    public static IReadOnlyList<NodeScan>? Scans(IReadOnlyList<NodeSample> samples)
    {
        NodeScan[] scans =
        [
            .. from sample in samples
               let scan = sample.Scan
               where scan is not (null or { CompletedMs: null, DamagedLogs: 0, RepairedLogs: 0, RebuiltIndexes: 0 })
               select new NodeScan(
                   sample.Node, scan.CompletedMs, scan.DamagedLogs, scan.RepairedLogs, scan.RebuiltIndexes),
        ];
        return scans.Length > 0 ? scans : null;
    }
}
