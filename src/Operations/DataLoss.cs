namespace KRaftSharp.Operations;

/// <summary>The records that a change of configs lets the brokers delete, as <see cref="RetentionChange"/> estimates
/// them.</summary>
/// <param name="Sentences">The change and its effect, for each topic.</param>
/// <param name="Records">An upper bound, because only whole segments are deleted; null if it is not known.</param>
/// <param name="Bytes">Their size in one replica, from the average record; null if it is not known.</param>
public sealed record DataLoss(IReadOnlyList<string> Sentences, long? Records, long? Bytes)
{
    /// <summary>True if the cluster loses state of its own.</summary>
    internal bool HarmsInternalTopic { get; init; }

    /// <summary>True if a mirror or a restore still writes a topic, so that the stored records are not all.</summary>
    internal bool HasMoreToCome { get; init; }
}
