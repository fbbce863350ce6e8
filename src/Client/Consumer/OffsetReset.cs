namespace KRaftSharp.Client.Consumer;

/// <summary>The start position when an offset is missing or out of range (<c>auto.offset.reset</c>).</summary>
/// <remarks>In a group, <see cref="Latest"/> and <see cref="ByDuration"/> apply only while the group has no offset in
/// the topic. Later, such a partition is read from its beginning.</remarks>
public enum OffsetReset
{
    /// <summary>Starts at the end of the log, and reads only new records.</summary>
    Latest,

    /// <summary>Starts at the beginning of the log.</summary>
    Earliest,

    /// <summary>Makes the poll throw.</summary>
    None,

    /// <summary>The first record that is not older than <see cref="ConsumerOptions.OffsetResetDuration"/>
    /// (KIP-1106).</summary>
    ByDuration,
}
