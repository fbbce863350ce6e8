using KRaftSharp.Log.Conditions;

namespace KRaftSharp.Tiering.Status;

/// <summary>The kinds of lasting failures that the parts of tiered storage share.</summary>
internal static class TierConditions
{
    public static readonly ConditionKind Task = new(
        "remote-task-failing", "A task of tiered storage fails",
        "Check the store and __remote_log_metadata. The task resumes when the cause is gone.")
    {
        ExplainedBy = HealthCodes.StoreFaults,
    };
}
