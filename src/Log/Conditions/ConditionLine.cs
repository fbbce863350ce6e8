namespace KRaftSharp.Log.Conditions;

/// <summary>A line for the log output: a condition lasts, or has ended.</summary>
public sealed record ConditionLine(Condition Condition, bool HasEnded, bool IsError = false, Exception? Error = null);
