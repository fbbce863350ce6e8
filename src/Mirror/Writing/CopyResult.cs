using KRaftSharp.Protocol;

namespace KRaftSharp.Mirror.Writing;

/// <summary>The result of a <see cref="CopyAppend"/>.</summary>
/// <param name="EndOffset">The log end, also after an error; -1 if this replica does not lead.</param>
internal sealed record CopyResult(ErrorCode Error, string? Message, long EndOffset)
{
    /// <summary>True if all in-sync replicas have the records and the log start.</summary>
    public bool IsReplicated { get; init; }
}
