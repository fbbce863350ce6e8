using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Mirror.Sync;

/// <summary>The state of one group as earlier rounds have seen it. <see cref="GroupSchedule"/> decides from it whether
/// the next round must read the group.</summary>
/// <remarks>A group is idle if it has no members in the source, has not committed lately, and its offsets and configs
/// are copied. This state only saves reads. A broker that takes the mirror over begins without it, and treats all
/// groups as active.</remarks>
internal sealed class GroupActivity(string id)
{
    // A consumer that assigns its own partitions is no member of its group, so only its commits show that it runs. A
    // newly seen group is therefore read in four rounds, which span the usual five seconds between two commits. After a
    // commit it is read in 300 rounds, or about ten minutes.
    private const int FirstReads = 4;
    private const int ReadsAfterCommit = 300;

    private int _readsLeft = FirstReads;

    // A hash of the offsets at the last read. If the next read gives another hash, the group has committed.
    private int? _digest;
    private bool _hadOffsets;

    public string Id => id;

    /// <summary>The group's entry in the source's list of groups, or null if only this cluster knows the
    /// group.</summary>
    public GroupListing? There { get; private set; }

    /// <summary>The group's entry in this cluster's list, or null if it does not exist here.</summary>
    public GroupListing? Here { get; private set; }

    /// <summary>The round in which the group has appeared, or its offsets have changed last.</summary>
    public long ChangedIn { get; set; }

    /// <summary>True if the group's offsets are copied: the last read has left none to copy, and no new read is
    /// due.</summary>
    public bool HasOffsets { get; set; }

    /// <summary>True if the group's configs are copied, and no new read is due.</summary>
    public bool HasConfigs { get; set; }

    /// <summary>The text that names this group in the warning about groups which have moved to this cluster, or null.
    /// Such a group has members or commits here, so the mirror leaves its offsets alone.</summary>
    public string? Moved { get; set; }

    public bool HasMembers => There is { State: not ("Empty" or "Dead" or "") };

    public bool IsIdle => HasOffsets && HasConfigs && !HasMembers && _readsLeft == 0;

    public void NoteListings(GroupListing? there, GroupListing? here)
    {
        HasOffsets &= there == There && here == Here;
        HasConfigs &= there == There;
        (There, Here) = (there, here);
    }

    /// <summary>Makes the group due, because the set of copied topics has changed. The next read then covers other
    /// partitions, so a difference in its offsets must not count as a commit.</summary>
    public void NoteOtherTopics() => (HasOffsets, _digest) = (false, null);

    public void NoteOffsets(Dictionary<TopicPartition, OffsetAndMetadata> offsets, long round)
    {
        int digest = offsets.Aggregate(0, static (sum, one) => sum + HashCode.Combine(one.Key, one.Value));
        bool hasCommitted = (_digest ?? digest) != digest;
        (_readsLeft, ChangedIn) = hasCommitted ? (ReadsAfterCommit, round) : (Math.Max(0, _readsLeft - 1), ChangedIn);

        // The settings of a group are copied only once it has offsets.
        HasConfigs &= _hadOffsets || offsets.Count == 0;
        (_digest, _hadOffsets) = (digest, offsets.Count > 0);
    }
}
