using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Log.Integrity;

/// <summary>The results of checking a log. The numbers are sent to the tool.</summary>
public enum FindingKind
{
    /// <summary>The log, or a part of it, could not be checked.</summary>
    Unverified = 0,

    /// <summary>Records are damaged or lost.</summary>
    Damaged = 1,

    /// <summary>An index file was damaged or missing, and is correct again.</summary>
    Rebuilt = 2,

    /// <summary>A replica could not be compared with the others.</summary>
    Uncompared = 3,
}

/// <summary>One thing that was wrong with a replica.</summary>
/// <param name="Broker">The broker of that replica, if it is not the one that has checked.</param>
public sealed record Finding(TopicPartition Partition, FindingKind Kind, string Description, int? Broker = null);
