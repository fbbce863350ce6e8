namespace KRaftSharp.Mirror.State;

/// <summary>The status of a mirror's topic, summed over its partitions. All amounts count offsets.</summary>
internal sealed record MirroredTopicStatus(string Mirror, string Topic, MirrorState State)
{
    /// <summary>The distance from our high watermarks to those that the source has reported last.</summary>
    public long Lag { get; init; }

    /// <summary>False if a leader here is missing or has no recent response from the source, so that the lag may be
    /// greater.</summary>
    public bool IsLagKnown { get; init; } = true;

    /// <summary>The longest time for which a leader here has had no response from the source.</summary>
    public long SilentMs { get; init; }

    /// <summary>The time since the copy last had all that the source had, for the partition with the longest.</summary>
    public long LagAgeMs { get; init; }

    /// <summary>The offsets from our log starts to our high watermarks.</summary>
    public long Copied { get; init; }

    public long Lost { get; init; }

    /// <summary>The first known loss other than skipped offsets (<c>TopicLacks</c>), as a sentence, or null.</summary>
    public string? Lack { get; init; }

    /// <summary>The first partition that is known to be corrupt, with the place.</summary>
    public string? Damage { get; init; }

    /// <summary>The cause of the state, or a warning.</summary>
    public string? Reason { get; init; }
}
