using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Quorum.Metadata;

/// <summary>The stored state of a topic that a mirror or a restore has created.</summary>
/// <remarks>A copy keeps the offsets of its original, so no producer may take an offset in it. Until its
/// <see cref="CopyPhase"/> is Writable, the topic is closed: only its <see cref="CopyOwner"/> appends, and producers
/// get POLICY_VIOLATION. The state is in the metadata log, because any broker can become the leader of the copy. See
/// docs/internals/mirror.md.</remarks>
/// <param name="SourceTopicId">Zero if the source has no topic ids.</param>
/// <param name="CreatedMs">Milliseconds since the Unix epoch.</param>
public sealed record CopiedTopic(Uuid TopicId, CopyOwner Owner, Uuid SourceTopicId, long CreatedMs)
{
    public const long NoHold = -1;

    public CopyPhase Phase { get; init; }

    /// <summary>The id of the promotion that holds the topic.</summary>
    public long Hold { get; init; } = NoHold;

    /// <summary>The number of offsets that the source deleted before they were copied.</summary>
    public long Lost { get; init; }

    /// <summary>True if the source's compaction passed a partition that lagged for too long.</summary>
    public bool MayLackTombstones { get; init; }

    /// <summary>If the source's topic is itself a copy, the ids of the clusters through which its records have
    /// come.</summary>
    public IReadOnlyList<string> Upstream { get; init; } = [];

    /// <summary>The cause of <see cref="CopyPhase.Stopped"/>.</summary>
    public string? Reason { get; init; }

    public bool IsClosed => Phase != CopyPhase.Writable;

    /// <summary>True while the topic follows its source, or will follow it again.</summary>
    public bool IsFollowing => Phase is CopyPhase.Copying or CopyPhase.Held;

    internal static CopiedTopic From(Uuid topicId, CopiedTopicData data) =>
        new(topicId, new CopyOwner(data.Owner, data.IsRestore), data.SourceTopicId, data.CreatedMs)
        {
            Phase = (CopyPhase)data.Phase,
            Hold = data.Hold,
            Lost = data.Lost,
            MayLackTombstones = data.MayLackTombstones,
            Reason = data.Reason,
            Upstream = data.Upstream,
        };

    internal CopiedTopicData ToData() => new()
    {
        Owner = Owner.Name,
        IsRestore = Owner.IsRestore,
        Phase = (sbyte)Phase,
        SourceTopicId = SourceTopicId,
        CreatedMs = CreatedMs,
        Hold = Hold,
        Lost = Lost,
        MayLackTombstones = MayLackTombstones,
        Reason = Reason,
        Upstream = [.. Upstream],
    };
}
