using System.Text;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Controller.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Copies;

/// <summary>Decides the changes of mirrors and restores.</summary>
/// <remarks>
/// <para>A mirror copies topics from another cluster, and a restore copies them from a backup. Both keep the offsets.
/// If a producer wrote to the new topic first, it would take offset 0, which belongs to a copied record. So this class
/// creates a topic together with the record that closes it to producers, in one batch. <see cref="CopyControl"/>
/// decides the later changes of such a topic.</para>
/// <para>Kafka has no metadata records for this state, so it is stored as configs with reserved keys
/// (<c>MirrorKeys</c>). Kafka has no request for it either, so a change arrives as a tagged field of
/// AssignReplicasToDirs. See docs/internals/mirror.md.</para>
/// </remarks>
internal sealed class MirrorControl(ControllerState state, TopicCreation topics, PartitionCreation partitions)
{
    private const int MaxLoginBytes = 2 * 1024 * 1024;
    private const int MaxKeyLength = 8000;

    // More records would not fit into one batch. A larger change, such as the opening of very many partitions, is
    // split. The records that change a topic's phase come first, and the removal of leftover keys follows.
    private const int MaxAtomicRecords = 30_000;

    private MirrorsImage Mirrors => state.Image.Mirrors;

    /// <param name="nextOffset">The offset of the next record.</param>
    public ControllerDecision Decide(MirrorChangeData change, long nextOffset)
    {
        MirrorChangeResultData result = new();
        List<VersionedRecord> records = [];
        ApiError error = Apply(change, new CopyControl(state, change, records), records, result, nextOffset);
        if (error.IsFailure)
        {
            records.Clear();
        }

        (result.ErrorCode, result.ErrorMessage) = (error.Code, error.MessageOrDefault);
        result.MetadataOffset = records.Count > 0 ? nextOffset + records.Count : state.Image.Provenance.EndOffset;
        AssignReplicasToDirsResponse response = new()
        {
            UnknownTags = OwnMessages.MirrorChange.Response.ToFields(result),
        };
        return new ControllerDecision(records, response, IsAtomic: records.Count <= MaxAtomicRecords);
    }

    private static VersionedRecord Record(string key, string? value) => new(MirrorKeys.Record(key, value), 0);

    private static ApiError Malformed() => new(ErrorCode.InvalidRequest, "The request is malformed.");

    private static ApiError SetNotes(MirrorChangeData change, List<VersionedRecord> records)
    {
        foreach (MirrorChangeData.Note note in change.Notes)
        {
            byte[]? text = note.Text is null ? null : Encoding.UTF8.GetBytes(note.Text);
            if (note.Key.Length > MaxKeyLength || text?.Length > MirrorKeys.MaxValueBytes)
            {
                return new(ErrorCode.InvalidRequest, "A note of the mirror is too long.");
            }

            string? value = text is null ? null : MirrorKeys.Encode(text);
            records.Add(Record(MirrorKeys.Notes(change.Owner) + note.Key, value));
        }

        return ApiError.None;
    }

    private ApiError Apply(
        MirrorChangeData change, CopyControl copies, List<VersionedRecord> records, MirrorChangeResultData result,
        long nextOffset) => (MirrorChange)change.Kind switch
        {
            MirrorChange.Create => Create(change, records),
            MirrorChange.Delete => Delete(change.Owner, copies, records),
            MirrorChange.AddLacks => ChangeLacks(change, static _ => false, records),
            MirrorChange.SetDifferences =>
                ChangeLacks(change, static old => old is { Kind: LackKind.Differs, IsInherited: false }, records),
            MirrorChange.SetInherited => ChangeLacks(change, static old => old.IsInherited, records),
            _ when !change.IsRestore && !Mirrors.Definitions.ContainsKey(change.Owner) =>
                new(ErrorCode.ResourceNotFound, $"There is no mirror '{change.Owner}'."),
            MirrorChange.Alter => Alter(change, records),
            MirrorChange.SetNotes => SetNotes(change, records),
            MirrorChange.CreateTopics => CreateTopics(change, copies, records, result),
            MirrorChange.CreatePartitions => CreatePartitions(change, copies, records, result),
            MirrorChange.Progress => copies.Progress(result.Fenced),
            MirrorChange.Hold => copies.Hold(result.Hold = nextOffset),
            MirrorChange.Release => copies.Release(),
            MirrorChange.Stop => copies.Stop(),
            MirrorChange.Abort => copies.Abort(),
            MirrorChange.Open => copies.Open(),
            _ => new(ErrorCode.UnsupportedVersion, "The active controller does not know this change. Upgrade it."),
        };

    private ApiError ChangeLacks(MirrorChangeData change, Predicate<Lack> isReplaced, List<VersionedRecord> records)
    {
        List<Lack> given = LackList.Decode(change.Body);
        foreach (Uuid topicId in change.TopicIds.Where(state.Image.Topics.ById.ContainsKey))
        {
            List<Lack> stored = Mirrors.StoredLacks(topicId);
            List<Lack> lacks = LackList.Join([.. stored.Where(old => !isReplaced(old)), .. given]);
            byte[] value = LackList.Encode(lacks);
            if (value.Length > MirrorKeys.MaxValueBytes)
            {
                return Malformed();
            }

            if (!lacks.SequenceEqual(stored))
            {
                records.Add(Record(MirrorKeys.Lacks + topicId, lacks.Count > 0 ? MirrorKeys.Encode(value) : null));
            }
        }

        return ApiError.None;
    }

    private ApiError Create(MirrorChangeData change, List<VersionedRecord> records)
    {
        (string name, MirrorData mirror) = (change.Owner, new());
        if (!VersionPrefixCodec.TryDecodeLenient(change.Body, mirror, out _, out _))
        {
            return Malformed();
        }

        if (Mirrors.Definitions.TryGetValue(name, out MirrorDefinition? existing))
        {
            return existing.Id == mirror.Id
                ? ApiError.None
                : new(ErrorCode.DuplicateResource, $"Mirror '{name}' exists already. Choose another name.");
        }

        if (TopicNameRules.Check(name) is not null)
        {
            return new(
                ErrorCode.InvalidRequest,
                $"The name of a mirror has 1 to {TopicNameRules.MaxLength} ASCII letters, digits, '.', '_' and '-'.");
        }

        return Store(change, mirror, records);
    }

    private ApiError Alter(MirrorChangeData change, List<VersionedRecord> records)
    {
        (string name, MirrorData mirror) = (change.Owner, new());
        if (!VersionPrefixCodec.TryDecodeLenient(change.Body, mirror, out _, out _)
            || !Mirrors.Definitions.TryGetValue(name, out MirrorDefinition? stored))
        {
            return Malformed();
        }

        if (stored == MirrorDefinition.From(name, mirror) && change.Login.Span.SequenceEqual(Mirrors.LoginOf(name)))
        {
            return ApiError.None;
        }

        return stored.Id == mirror.Id && stored.Revision + 1 == mirror.Revision
            ? Store(change, mirror, records)
            : new(ErrorCode.PolicyViolation, $"Another command has changed mirror '{name}'. Repeat this one.");
    }

    private ApiError Store(MirrorChangeData change, MirrorData mirror, List<VersionedRecord> records)
    {
        if (change.Body.Length > MirrorKeys.MaxValueBytes || change.Login.Length > MaxLoginBytes)
        {
            return new(ErrorCode.InvalidRequest, "The mirror's addresses, topic pattern or credentials are too long.");
        }

        // Long credentials are split over several keys. The earlier ones can have had more parts than the new ones, so
        // all parts are removed first.
        string name = change.Owner;
        records.AddRange(Mirrors.KeysWith(MirrorKeys.Logins(name)).Select(static key => Record(key, null)));
        records.Add(Record(MirrorKeys.Definition + name, MirrorKeys.Encode(mirror)));
        records.AddRange(change.Login.ToArray().Chunk(MirrorKeys.MaxValueBytes)
            .Select((part, index) => Record(MirrorKeys.Login(name, index), MirrorKeys.Encode(part))));
        return CheckBrokers();
    }

    private ApiError Delete(string name, CopyControl copies, List<VersionedRecord> records)
    {
        if (copies.Owned().FirstOrDefault(static copy => copy.IsClosed) is { } closed)
        {
            return new(
                ErrorCode.PolicyViolation,
                $"Mirror '{name}' was not deleted: its topic {copies.NameOf(closed)} is not writable. Run "
                + $"'kraftsharp mirror promote {name}' or 'kraftsharp mirror failover {name}' first, or delete the "
                + "topic.");
        }

        IEnumerable<string> keys = Mirrors.KeysWith(MirrorKeys.Logins(name))
            .Append(MirrorKeys.Definition + name)
            .Concat(copies.Owned().SelectMany(static copy => CopyRecords.KeysOf(copy.TopicId)))
            .Concat(Mirrors.KeysWith(MirrorKeys.Notes(name)));
        records.AddRange(keys.Where(Mirrors.Values.ContainsKey).Select(static key => Record(key, null)));
        return ApiError.None;
    }

    private ApiError CreateTopics(
        MirrorChangeData change, CopyControl copies, List<VersionedRecord> records, MirrorChangeResultData result)
    {
        CreateTopicsRequest request = new();
        if (!VersionPrefixCodec.TryDecodeLenient(change.Body, request, out _, out _)
            || change.Owner.Length > MaxKeyLength)
        {
            return Malformed();
        }

        if (request.Topics.Find(static topic => TopicNameRules.IsBrokersOwn(topic.Name)) is { } reserved)
        {
            return new(ErrorCode.InvalidTopic, $"Topic {reserved.Name} cannot be a copy: it belongs to the brokers.");
        }

        Dictionary<string, Uuid> sourceIds = [];
        foreach ((CreateTopicsRequest.CreatableTopic topic, Uuid id) in request.Topics.Zip(change.TopicIds))
        {
            sourceIds[topic.Name] = id;
        }

        request.Topics.RemoveAll(topic => copies.IsCopying(topic.Name));
        ControllerDecision decision = topics.Create(request, MutationQuota.Unlimited);
        var response = (CreateTopicsResponse)decision.Response!;
        if (change.IsRestore && response.Topics.Find(static topic => topic.ErrorCode != ErrorCode.None) is { } failed)
        {
            return new(failed.ErrorCode, $"Cannot create topic {failed.Name}: {failed.ErrorMessage}");
        }

        records.AddRange(decision.Records);
        foreach (TopicRecord topic in decision.Records.Select(static one => one.Record).OfType<TopicRecord>())
        {
            copies.Add(topic.TopicId, sourceIds.GetValueOrDefault(topic.Name));
        }

        response.Topics.ForEach(static topic => topic.Configs = null);
        result.Body = VersionPrefixCodec.Encode(response, CreateTopicsResponse.HighestVersion);
        return CheckBrokers();
    }

    private ApiError CreatePartitions(
        MirrorChangeData change, CopyControl copies, List<VersionedRecord> records, MirrorChangeResultData result)
    {
        CreatePartitionsRequest request = new();
        if (!VersionPrefixCodec.TryDecodeLenient(change.Body, request, out _, out _))
        {
            return Malformed();
        }

        request.Topics.RemoveAll(topic => !copies.IsCopying(topic.Name));
        ControllerDecision decision = partitions.Create(request, MutationQuota.Unlimited, isForCopy: true);
        records.AddRange(decision.Records);
        result.Body = VersionPrefixCodec.Encode(decision.Response!, CreatePartitionsResponse.HighestVersion);
        return ApiError.None;
    }

    // Every broker must be able to keep a topic closed. That has no feature of its own: each broker that registers the
    // feature of log reports can do it.
    private ApiError CheckBrokers() => state.Image.Cluster.Brokers.Values
        .FirstOrDefault(static broker => !broker.Features.ContainsKey(KnownFeatures.LogReports)) is { } other
        ? new(
            ErrorCode.UnsupportedVersion,
            $"Broker {other.Id} is Apache Kafka or an older KRaftSharp, and would let producers write to a copy. "
            + "Replace or upgrade it. If it is gone, unregister it.")
        : ApiError.None;
}
