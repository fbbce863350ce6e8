using KRaftSharp.Log.Conditions;

namespace KRaftSharp.Tiering.Status;

/// <summary>The kinds of lasting failures that the parts of tiered storage share.</summary>
internal static class TierConditions
{
    /// <summary>The findings about the store itself.</summary>
    public static readonly IReadOnlyList<string> StoreFaults =
        ["remote-store-down", "remote-store-denied", "remote-store-full", "remote-store-stalled", "remote-store-slow"];

    public static readonly ConditionKind Task = new(
        "remote-task-failing", "A task of tiered storage fails",
        "Check the store and __remote_log_metadata. The task resumes when the cause is gone.")
    {
        ExplainedBy = StoreFaults,
    };
}
