using System.Buffers.Binary;
using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;
using static KRaftSharp.Quorum.Controller.State.CopyRecords;

namespace KRaftSharp.Quorum.Controller.Copies;

/// <summary>Decides one change of the topics that a mirror or a restore has created, and adds its records to a list.
/// </summary>
/// <remarks>
/// <para>Such a topic is a copy, and the mirror or restore is its owner. A copy keeps the offsets of its original, so
/// it is closed to producers until its <see cref="CopyPhase"/> is Writable. There are two ways to that phase. A
/// promotion holds the topics, compares them with the source, and then opens or releases them. A failover or a restore
/// lets the leaders abort the open transactions, and then opens the topics.</para>
/// <para>The sender may be late. So a topic that has been deleted, or that has another owner, is left out of the
/// change. See docs/internals/mirror.md.</para>
/// </remarks>
internal sealed class CopyControl(ControllerState state, MirrorChangeData change, List<VersionedRecord> records)
{
    private const int MaxReasonLength = 4000;

    private readonly CopyOwner _owner = new(change.Owner, change.IsRestore);
    private readonly MetadataImage _image = state.Image;
    private long? _shift;

    public IEnumerable<CopiedTopic> Owned() => _image.Mirrors.Topics.Values.Where(IsOwned);

    public string NameOf(CopiedTopic copy) => _image.Topics.ById[copy.TopicId].Name;

    public bool IsCopying(string name) => _image.Topics.TryGet(name, out TopicImage? topic)
        && Find(topic.Id) is { Phase: CopyPhase.Copying };

    public void Add(Uuid topicId, Uuid sourceTopicId)
    {
        Span<byte> shift = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(shift, _shift ??= ChooseShift());
        records.Add(Record(MirrorKeys.Shift + topicId, MirrorKeys.Encode(shift)));
        Store(new CopiedTopic(topicId, _owner, sourceTopicId, state.WallClockMs()));
    }

    /// <summary>Stores what the leaders of the copies report: the source's latest leader epoch, and the offsets that
    /// they skip because the source has deleted them. The values only grow, so a repeated or late report changes
    /// nothing.</summary>
    /// <param name="fenced">Receives the positions in the request of the rejected reports. A report is rejected if its
    /// topic no longer follows the source, or if it is from a former leader, because the new leader would not know of
    /// it.</param>
    public ApiError Progress(List<int> fenced)
    {
        Dictionary<Uuid, CopiedTopic> changed = [];
        foreach ((int position, MirrorChangeData.Progress report) in change.Partitions.Index())
        {
            if (Find(report.TopicId) is not { IsFollowing: true } stored
                || _image.Topics.Partition(report.TopicId, report.PartitionIndex)?.LeaderEpoch != report.LeaderEpoch)
            {
                fenced.Add(position);
                continue;
            }

            // Offsets that the source had deleted before the mirror's first fetch do not count as lost, because the
            // copy simply begins after them.
            CopiedPartitionData? known = _image.Mirrors.Partition(report.TopicId, report.PartitionIndex);
            CopiedPartitionData before = known ?? new() { SkippedTo = report.SkippedTo };
            long lost = Math.Max(0, report.SkippedTo - Math.Max(report.SkippedFrom, before.SkippedTo));
            CopiedPartitionData after = new()
            {
                SourceEpoch = Math.Max(before.SourceEpoch, report.SourceEpoch),
                SkippedTo = Math.Max(before.SkippedTo, report.SkippedTo),
            };
            records.Add(Record(MirrorKeys.Partition(report.TopicId, report.PartitionIndex), MirrorKeys.Encode(after)));
            CopiedTopic copy = changed.GetValueOrDefault(report.TopicId, stored);

            // If the source is itself a mirror's copy, the first report brings what that copy has lost so far. Its
            // later losses arrive here as skipped offsets.
            lost += known is null ? Math.Max(0, report.UpstreamLost - copy.Lost) : 0;
            bool getsId = copy.SourceTopicId.IsZero && !report.SourceTopicId.IsZero;
            if (lost > 0 || report.MayLackTombstones || getsId || !copy.Upstream.SequenceEqual(report.Upstream))
            {
                changed[report.TopicId] = copy with
                {
                    SourceTopicId = getsId ? report.SourceTopicId : copy.SourceTopicId,
                    Upstream = report.Upstream,
                    Lost = copy.Lost + lost,
                    MayLackTombstones = copy.MayLackTombstones || report.MayLackTombstones,
                };
            }
        }

        StoreAll(changed.Values);
        return ApiError.None;
    }

    /// <summary>Stops the appends to the named topics for a promotion, in all of them or in none. If an earlier
    /// promotion holds a topic, this one takes it over.</summary>
    /// <param name="hold">The id of the promotion, which its later requests must carry.</param>
    public ApiError Hold(long hold) => Named().Find(static copy => !copy.IsFollowing) is { } other
        ? Changed(other)
        : StoreAll(Named().Select(copy => copy with { Phase = CopyPhase.Held, Hold = hold }));

    public ApiError Release() => StoreAll(
        from copy in Named()
        where copy.Phase == CopyPhase.Held && copy.Hold == change.Hold
        select copy with { Phase = CopyPhase.Copying, Hold = CopiedTopic.NoHold });

    public ApiError Stop() => StoreAll(
        from copy in Named()
        where copy.IsFollowing
        select copy with
        {
            Phase = CopyPhase.Stopped,
            Hold = CopiedTopic.NoHold,
            Reason = change.Reason?[..Math.Min(change.Reason.Length, MaxReasonLength)],
        });

    public ApiError Abort() => StoreAll(
        from copy in Named()
        where copy.Phase is not (CopyPhase.Aborting or CopyPhase.Writable)
        select copy with { Phase = CopyPhase.Aborting, Hold = CopiedTopic.NoHold, Reason = null });

    /// <summary>Opens the named topics to producers, all of them or none. Each must be held by the promotion that sends
    /// the request. If the request has no hold, each must be in the phase Aborting.</summary>
    public ApiError Open()
    {
        List<CopiedTopic> closed = Named().FindAll(static copy => copy.IsClosed);
        CopyPhase expected = change.Hold == CopiedTopic.NoHold ? CopyPhase.Aborting : CopyPhase.Held;
        if (closed.Find(copy => copy.Phase != expected || copy.Hold != change.Hold) is { } other)
        {
            return Changed(other);
        }

        if (_owner.IsRestore)
        {
            records.AddRange(closed.SelectMany(copy => Removal(_image, copy.TopicId)));
            return ApiError.None;
        }

        StoreAll(closed.Select(static copy => copy with { Phase = CopyPhase.Writable, Hold = CopiedTopic.NoHold }));
        records.AddRange(closed.SelectMany(copy => PartitionRemoval(_image, copy.TopicId)));
        return ApiError.None;
    }

    /// <summary>Chooses the number that is added to each producer id in a copy, so that the source's producer 42 is not
    /// taken for this cluster's producer 42. All topics of an owner get the same shift, because a transaction can span
    /// them.</summary>
    private long ChooseShift()
    {
        if (Owned().FirstOrDefault(static copy => copy.IsClosed) is { } earlier)
        {
            return _image.Mirrors.ProducerIdShift(earlier.TopicId);
        }

        // The shift is a hash of the source and this cluster. Clusters that were set up from one example configuration
        // have the same id, so the source's address is part of the hash.
        MirrorDefinition? mirror = _owner.IsRestore ? null : _image.Mirrors.Definitions[_owner.Name];
        string origin = mirror is null ? _owner.Name : $"{mirror.SourceClusterId} {mirror.Servers}";
        return _image.Cluster.Brokers.Values.All(static one => one.Features.ContainsKey(KnownFeatures.CopyOrigins))
            ? ForeignBatches.ShiftOf($"{origin} {state.Options.ClusterId}")
            : ForeignBatches.CommonShift;
    }

    // If a controller of Apache Kafka has deleted the topic, its state as a copy has stayed behind.
    private bool IsOwned(CopiedTopic copy) => copy.Owner == _owner && _image.Topics.ById.ContainsKey(copy.TopicId);

    private CopiedTopic? Find(Uuid topicId) =>
        _image.Mirrors.Topics.TryGetValue(topicId, out CopiedTopic? copy) && IsOwned(copy) ? copy : null;

    private List<CopiedTopic> Named() => [.. change.TopicIds.Distinct().Select(Find).OfType<CopiedTopic>()];

    private ApiError Changed(CopiedTopic copy) => new(
        ErrorCode.InvalidUpdateVersion, $"The state of topic {NameOf(copy)} has changed in the meantime.");

    private void Store(CopiedTopic copy) =>
        records.Add(Record(MirrorKeys.Topic + copy.TopicId, MirrorKeys.Encode(copy.ToData())));

    private ApiError StoreAll(IEnumerable<CopiedTopic> copies)
    {
        foreach (CopiedTopic copy in copies)
        {
            Store(copy);
        }

        return ApiError.None;
    }
}
