using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Sessions;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Reading;

/// <summary>Reports the offsets of a follower's fetch to the partitions, which derive high watermark and ISR from them.
/// </summary>
/// <remarks>A fetch from offset 10 acknowledges all records below 10. The offset counts only if the follower's log
/// agrees with the leader's up to there, so each entry is checked for its epoch and for divergence first.</remarks>
internal static class FollowerReports
{
    private const int ReportsPerLagTime = 4;

    public static void Send(List<FetchEntry> entries, FetchParameters fetch, long nowMs, PartitionServices services)
    {
        if (services.Lease.OnFetch(fetch.ReplicaId, nowMs, fetch.MaxWaitMs))
        {
            services.PollsOf(fetch.ReplicaId).Shorten(nowMs);
        }

        long lagTimeMaxMs = services.Options.ReplicaLagTimeMaxMs;
        using WakeScope wakes = services.OpenWakes();
        foreach (FetchEntry entry in entries)
        {
            if (entry.Partition is not { View: var view } partition)
            {
                continue;
            }

            if (entry.CurrentLeaderEpoch > view.LeaderEpoch)
            {
                view.Follower(fetch.ReplicaId)?.NamedEpoch = entry.CurrentLeaderEpoch;
            }

            // Most partitions of a session are idle. They need only enough reports to keep the follower in sync.
            bool isIdle = ReferenceEquals(view, entry.LastReport.View)
                && partition.Log.LogEndOffset == entry.FetchOffset && view.Isr.Contains(fetch.ReplicaId)
                && !IsOvertaken(entry, view, fetch.ReplicaId);
            if (isIdle && nowMs - entry.LastReport.TimeMs < lagTimeMaxMs / ReportsPerLagTime)
            {
                continue;
            }

            entry.LastReport = (view, nowMs);
            if (EntryReader.Check(entry, fetch, view, out var diverging) == ErrorCode.None && diverging is null)
            {
                var progress = new FollowerFetch(
                    fetch.ReplicaId, fetch.ReplicaEpoch, entry.FetchOffset, entry.LogStartOffset, nowMs);
                partition.Fetched(new FollowerUpdate(view.LeaderEpoch, progress, wakes));
            }
        }
    }

    /// <summary>True if the leader has noted a lower log end for the follower than this fetch names. That happens when
    /// a delayed request of the follower's former fetcher arrives after the last report, so the offset must be reported
    /// again.</summary>
    private static bool IsOvertaken(FetchEntry entry, ReplicaView view, int id) =>
        view.Follower(id)?.LogEndOffset < entry.FetchOffset;
}
