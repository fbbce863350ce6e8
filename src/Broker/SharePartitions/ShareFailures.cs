using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.SharePartitions;

/// <summary>Reports the failures of share partitions as health conditions of the node.</summary>
internal static class ShareFailures
{
    // A dead letter that was dropped is not tried again, so its failure does not repeat. The condition therefore stays
    // for ten minutes, which is long enough to be noticed.
    private static readonly ConditionKind DeadLetters = new(
        "dead-letters-failing", "Dead letters of a share group do not reach their queue",
        "Create or repair that topic. The server log names the dropped offsets.")
    {
        PatienceMs = 0,
        LapseMs = 600_000,
    };

    /// <param name="work">A noun, such as "load".</param>
    public static void ReportState(
        this ConditionBoard conditions, SharePartitionKey key, string work, ErrorCode error, string? message)
    {
        if (error == ErrorCode.None)
        {
            conditions.Clear(FailureCodes.ShareState, key);
        }
        else
        {
            conditions.Raise(
                FailureCodes.ShareState, $"{key}", RequestFailures.CauseOf($"{key}: the {work} fails", error, message));
        }
    }

    /// <param name="error">Null for a success.</param>
    public static void ReportDeadLetters(this ConditionBoard conditions, string queue, string? error) =>
        conditions.Report(DeadLetters, queue, error is null ? null : new($"Cannot write to {queue}: {error}"));
}
