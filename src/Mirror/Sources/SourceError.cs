namespace KRaftSharp.Mirror.Sources;

/// <summary>The cause for which a partition is not copied at the moment, in words for users.</summary>
/// <param name="NeedsOperator">True if waiting will not help. The topic shows as stopped, and resumes when the cause
/// is gone.</param>
internal sealed record SourceError(string Message, bool NeedsOperator = false)
{
    /// <summary>An exception that only a bug can cause.</summary>
    public Exception? Bug { get; init; }
}
