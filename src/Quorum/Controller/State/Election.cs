namespace KRaftSharp.Quorum.Controller.State;

/// <summary>The type of a partition leader election.</summary>
internal enum Election
{
    /// <summary>Keeps the current leader if possible, otherwise elects a member of the ISR.</summary>
    Online,

    /// <summary>Elects the preferred replica if it is eligible.</summary>
    Preferred,

    /// <summary>Elects the best live replica if no ISR member can lead. Acknowledged records may be lost.</summary>
    Unclean,

    /// <summary>Like <see cref="Unclean"/>, but at an operator's request. It does not wait for brokers that may be
    /// starting.</summary>
    Forced,
}
