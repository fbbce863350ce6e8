using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Mirror.Sync;

/// <summary>One group's activity in earlier rounds. It only saves reads, so a new broker can begin without it.
/// </summary>
internal sealed class GroupActivity(string id)
{
    // A consumer that assigns its own partitions is no member, so only its commits show it. These reads span the usual
    // five seconds between two commits, and after a commit about ten minutes.
    private const int FirstReads = 4;
    private const int ReadsAfterCommit = 300;

    private int _readsLeft = FirstReads;
    private int? _digest;
    private bool _hadOffsets;

    public string Id => id;

    /// <summary>Null if only this cluster knows the group.</summary>
    public GroupListing? There { get; private set; }

    public GroupListing? Here { get; private set; }

    /// <summary>The round in which the group has appeared, or its offsets have changed last.</summary>
    public long ChangedIn { get; set; }

    /// <summary>True if the last read has left nothing to copy.</summary>
    public bool HasOffsets { get; set; }

    public bool HasConfigs { get; set; }

    /// <summary>The group's entry in the warning about those that are left alone, or null.</summary>
    public string? Moved { get; set; }

    public bool HasMembers => There is { State: not ("Empty" or "Dead" or "") };

    public bool IsIdle => HasOffsets && HasConfigs && !HasMembers && _readsLeft == 0;

    public void NoteListings(GroupListing? there, GroupListing? here)
    {
        HasOffsets &= there == There && here == Here;
        HasConfigs &= there == There;
        (There, Here) = (there, here);
    }

    /// <summary>Has the group read again, and takes other offsets for no commit.</summary>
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
