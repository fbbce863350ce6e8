using KRaftSharp.Mirror.State;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.Copies;

/// <summary>Combines the stored state of a topic and the reports of its leaders into its status.</summary>
internal static class TopicStatusRules
{
    private const int UnreachableMs = 15_000;

    /// <param name="missing">The number of partitions without a report.</param>
    public static MirroredTopicStatus Of(
        string topic, CopiedTopic copy, TopicLacks lacks, IReadOnlyList<CopyReportData.Report> reports, int missing)
    {
        // The status shows skipped offsets as a number in Lost, so the text names only another kind of loss.
        Lack? lack = lacks.Entries.FirstOrDefault(static one => one.Kind != LackKind.Skipped);
        MirroredTopicStatus status = new(copy.Owner.Name, topic, MirrorState.Writable)
        {
            Lost = lacks.Lost,
            Lack = lack is null ? null : $"The copy is incomplete: {LackText.DetailOf(lack)}.",
        };
        if (!copy.IsClosed)
        {
            return status;
        }

        (MirrorState state, string? reason) = StateOf(copy, reports, missing);
        return status with
        {
            State = state,
            Reason = reason,
            Damage = reports.Where(static report => report.Damage is not null)
                .Select(static report => $"partition {report.PartitionIndex} is corrupt ({report.Damage})")
                .FirstOrDefault(),
            Lag = reports.Sum(static report => Math.Max(0, report.SourceEnd - report.HighWatermark)),
            IsLagKnown = state == MirrorState.Mirroring
                && missing == 0 && reports.All(static report => report.SourceEnd >= 0),
            SilentMs = reports.Select(static report => report.SilentMs).DefaultIfEmpty().Max(),
            LagAgeMs = reports.Select(static report => report.LagAgeMs).DefaultIfEmpty().Max(),
            Copied = reports.Sum(static report => report.HighWatermark - report.StartOffset),
        };
    }

    private static (MirrorState, string?) StateOf(
        CopiedTopic copy, IReadOnlyList<CopyReportData.Report> reports, int missing)
    {
        if (!copy.IsFollowing)
        {
            return (MirrorState.Stopped, copy.Reason ?? "A failover has begun and not finished. Run it again.");
        }

        if (reports.FirstOrDefault(static report => report.IsStopped) is { } stopped)
        {
            return (MirrorState.Stopped, stopped.Reason);
        }

        if (reports.FirstOrDefault(static report => report.SilentMs >= UnreachableMs) is { } silent)
        {
            return (MirrorState.Unreachable,
                silent.Reason ?? $"The source is unresponsive for {silent.SilentMs / 1000} s.");
        }

        string? reason = reports.FirstOrDefault(static report => report.Reason is not null)?.Reason;
        reason ??= missing > 0 ? $"{missing} partition(s) have no leader here that responds." : null;
        return (MirrorState.Mirroring, reason);
    }
}
