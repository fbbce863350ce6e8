using KRaftSharp.Chaos.Endurance.Clients;
using KRaftSharp.Chaos.Endurance.Judging;

namespace KRaftSharp.Chaos.Endurance;

/// <summary>The parts of summary.txt.</summary>
internal static class EnduranceSummary
{
    public static IEnumerable<string> Records(Workload workload, Audit audit, ChaosOptions options)
    {
        yield return $"acknowledged records: {workload.Ledgers.Sum(ledger => ledger.Total)}";
        foreach (Ledger ledger in workload.Ledgers)
        {
            yield return $"  {ledger.Topic,-30}{ledger.Total,10}";
            foreach (Cursor cursor in ledger.Cursors)
            {
                yield return $"    {cursor.Reader,-28}{cursor.Total,10}, and {cursor.Repeats} redelivered";
            }
        }

        if (options.JavaClassPath is null)
        {
            yield return "Java's client has not run, because KRAFTSHARP_KAFKA_HOME is not set";
        }

        yield return $"audits: {audit.Count}; after retention and compaction, the last one read "
            + string.Join(", ", audit.Kept.Select(topic => $"{topic.Value} {topic.Key}"));
    }

    public static IEnumerable<string> Drifts(IEnumerable<(Measure Measure, Drift? Drift)> drifts) =>
        from one in drifts
        where one.Drift is not null
        let levels = string.Concat(one.Drift!.Levels.Select(level => $"{level,8:F1}"))
        let verdict = one.Drift!.IsUpward ? "DRIFTS" : "steady"
        select $"{one.Measure.Name,-38}{levels}  {verdict} (may rise by {one.Drift!.Allowance:F0})";

    public static IEnumerable<string> Verdict(IReadOnlyList<string> violations, bool isJudged, ChaosOptions options)
    {
        if (violations.Count > 0)
        {
            return
            [
                "FAILED:", .. violations.Select(one => $"  {one}"),
                $"The logs and the samples are in {options.Report}, and the images of the disks in {options.Data}.",
            ];
        }

        return isJudged
            ? ["PASSED: no record was lost or doubled, no reader stalled, and nothing drifted"]
            : ["INCOMPLETE: no record was lost or doubled, but the run was too short to judge drift; raise --minutes"];
    }
}
