namespace KRaftSharp.Protocol.Records;

/// <summary>The result of <see cref="BatchOrder.Judge"/>.</summary>
public enum OrderVerdict
{
    /// <summary>The neighbors agree with the offsets of the batch.</summary>
    Sound,

    /// <summary>The batch does not continue the one before it, and the one after it is not known.</summary>
    NeedsNext,

    /// <summary>A neighbor or the end disproves the offsets.</summary>
    Damaged,
}
