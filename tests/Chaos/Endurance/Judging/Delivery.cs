namespace KRaftSharp.Chaos.Endurance.Judging;

/// <summary>The guarantee that a reader has.</summary>
internal enum Delivery
{
    /// <summary>In order. A new member of a group may read records again.</summary>
    AtLeastOnce,

    ExactlyOnce,

    /// <summary>At least once in any order, as the jobs of a queue.</summary>
    AnyOrder,
}
