using KRaftSharp.Log;
using KRaftSharp.Log.Segments;

namespace KRaftSharp.Tiering.Rules;

/// <summary>Decides when a leader copies its oldest uncopied segment (KIP-405, KIP-1241).</summary>
internal static class CopyRule
{
    public static bool IsDue(TopicTieringOptions tiering, ClosedSegment segment, long lastStableOffset, long nowMs) =>
        !tiering.IsCopyDisabled && segment.NextOffset <= lastStableOffset && HasWaited(tiering, segment, nowMs);

    private static bool HasWaited(TopicTieringOptions tiering, ClosedSegment segment, long nowMs)
    {
        long ageMs = nowMs - segment.MaxTimestampMs;
        return tiering.CopyLagMs == 0 || tiering.CopyLagBytes == 0
            || (tiering.CopyLagMs > 0 && (ageMs >= tiering.CopyLagMs || ageMs < 0))
            || (tiering.CopyLagBytes > 0 && segment.BytesAfter >= tiering.CopyLagBytes);
    }
}
