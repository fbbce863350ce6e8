namespace KRaftSharp.Client.Sharing;

/// <summary>A range of a share consumer's offsets, both ends included, that get the same acknowledgement, such as
/// "accept 10 to 19".</summary>
/// <param name="Type">The wire value: 0 for a gap, otherwise an <see cref="AcknowledgeType"/>.</param>
/// <param name="IsFromApplication">True for the application's acknowledgement of one record.</param>
internal readonly record struct AckRun(long First, long Last, sbyte Type, bool IsFromApplication = false)
{
    /// <summary>The type for offsets without a record.</summary>
    public const sbyte Gap = 0;

    /// <summary>True if the lock has ended, so that the broker will probably refuse this acknowledgement.</summary>
    public bool IsLate { get; init; }

    /// <summary>For the application's acknowledgement, the leader epoch in which its record was written.</summary>
    public int LeaderEpoch { get; init; }
}
