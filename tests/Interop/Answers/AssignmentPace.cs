using System.Text.Json.Nodes;

namespace KRaftSharp.Tests.Interop.Answers;

/// <summary>Notices a replay that is too slow to compare. A group gets at most one assignment a second, so a heartbeat
/// that was recorded within that second rightly gets a newer epoch if it is replayed after it.</summary>
internal sealed class AssignmentPace
{
    private const int IntervalMs = 1000;

    private int _epoch;
    private long? _assignedMs;

    /// <summary>After a long pause, the recording was past the interval too.</summary>
    public void OnPause(int ms) => _assignedMs = ms < IntervalMs ? _assignedMs : null;

    public void OnResponse(JsonNode? response, long sentMs)
    {
        if (EpochOf(response) is { } epoch && epoch > _epoch)
        {
            (_epoch, _assignedMs) = (epoch, sentMs);
        }
    }

    public bool IsTooLate(JsonNode? recorded, JsonNode? ours, long nowMs) =>
        nowMs - _assignedMs >= IntervalMs && EpochOf(recorded) == _epoch && EpochOf(ours) > _epoch;

    private static int? EpochOf(JsonNode? response) => (int?)(response as JsonObject)?["memberEpoch"];
}
