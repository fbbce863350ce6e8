namespace KRaftSharp.Broker.SharePartitions;

/// <summary>The stages in the life of a <see cref="SharePartition"/>. A failed or fenced one is dropped, and the next
/// request loads a new one.</summary>
internal enum SharePartitionStatus
{
    /// <summary>Its state is being read.</summary>
    Loading,

    Active,

    /// <summary>Its state could not be read.</summary>
    Failed,

    /// <summary>A newer leader or group epoch has taken over, the group was deleted, or this broker has unloaded the
    /// group.</summary>
    Fenced,
}
