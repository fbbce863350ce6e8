using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Topics;

/// <summary>Handles DeleteTopics. Versions 1 to 5 use names; version 6 uses names or ids.</summary>
internal sealed class TopicDeletion(ControllerState state)
{
    public ControllerDecision Delete(DeleteTopicsRequest request, short version, MutationQuota quota)
    {
        if (state.Configs.BrokerValue(state.Image.Configs, "delete.topic.enable") is { } enabled
            && bool.TryParse(enabled, out bool isEnabled) && !isEnabled)
        {
            return ControllerDecision.ResponseOnly(ErrorResponses.Create(
                request, version < 3 ? ErrorCode.InvalidRequest : ErrorCode.TopicDeletionDisabled));
        }

        DeleteTopicsResponse response = new();
        List<string> names = version >= 6 ? [] : request.TopicNames;
        List<Uuid> ids = [];
        if (version >= 6)
        {
            SplitNamesAndIds(request.Topics, names, ids, response);
        }

        OrderedDictionary<Uuid, string> found = [];
        HashSet<Uuid> duplicateIds = Resolve(ids, found, response);
        Resolve(names, duplicateIds, found, response);

        List<VersionedRecord> records = [];
        foreach ((Uuid id, string name) in found)
        {
            if (TopicConfigs.IsProtected(state.Image.Configs.For(ConfigResource.Topic(name))))
            {
                AddResult(response, name, id, new ApiError(
                    ErrorCode.PolicyViolation,
                    $"Topic {name} is protected against deletion. Remove its setting "
                    + $"{TopicConfigs.DeletionProtection} first."));
                continue;
            }

            bool isAllowed = quota.TryTake(state.Image.Topics.ById[id].Partitions.Count);
            AddResult(response, name, id, isAllowed ? ApiError.None : MutationQuota.Exceeded);
            if (isAllowed)
            {
                records.Add(new VersionedRecord(new RemoveTopicRecord { TopicId = id }, 0));
                records.AddRange(CopyRecords.Deletion(state.Image, id));
            }
        }

        return new ControllerDecision(records, response, IsAtomic: false);
    }

    /// <summary>Splits the entries into names and ids. Rejects each entry that has both or neither.</summary>
    private static void SplitNamesAndIds(
        List<DeleteTopicsRequest.DeleteTopicState> topics, List<string> names, List<Uuid> ids,
        DeleteTopicsResponse response)
    {
        foreach (DeleteTopicsRequest.DeleteTopicState topic in topics)
        {
            if (topic.Name is null && topic.TopicId.IsZero)
            {
                AddResult(response, null, Uuid.Zero, new ApiError(
                    ErrorCode.InvalidRequest, "Neither topic name nor id were specified."));
            }
            else if (topic.Name is null)
            {
                ids.Add(topic.TopicId);
            }
            else if (topic.TopicId.IsZero)
            {
                names.Add(topic.Name);
            }
            else
            {
                AddResult(response, topic.Name, topic.TopicId, new ApiError(
                    ErrorCode.InvalidRequest, "You may not specify both topic name and topic id."));
            }
        }
    }

    private static void AddResult(DeleteTopicsResponse response, string? name, Uuid id, ApiError error) =>
        response.Responses.Add(new DeleteTopicsResponse.DeletableTopicResult
        {
            Name = name,
            TopicId = id,
            ErrorCode = error.Code,
            ErrorMessage = error == MutationQuota.Exceeded ? null : error.MessageOrDefault,
        });

    /// <summary>Resolves topics by id. Returns the duplicate ids, which are rejected without a topic name.</summary>
    private HashSet<Uuid> Resolve(
        List<Uuid> ids, OrderedDictionary<Uuid, string> found, DeleteTopicsResponse response)
    {
        HashSet<Uuid> refused = [];
        foreach (IGrouping<Uuid, Uuid> same in ids.GroupBy(id => id))
        {
            if (same.Count() > 1)
            {
                refused.Add(same.Key);
                AddResult(response, null, same.Key, new ApiError(ErrorCode.InvalidRequest, "Duplicate topic id."));
            }
            else if (state.Image.Topics.TryGet(same.Key, out TopicImage? topic))
            {
                found.Add(same.Key, topic.Name);
            }
            else
            {
                AddResult(response, null, same.Key, new ApiError(ErrorCode.UnknownTopicId));
            }
        }

        return refused;
    }

    /// <summary>Resolves topics by name. Rejects a topic that was also given by id.</summary>
    private void Resolve(
        List<string> names, HashSet<Uuid> duplicateIds, OrderedDictionary<Uuid, string> found,
        DeleteTopicsResponse response)
    {
        foreach (IGrouping<string, string> same in names.GroupBy(name => name, StringComparer.Ordinal))
        {
            if (same.Count() > 1)
            {
                AddResult(response, same.Key, Uuid.Zero, new ApiError(
                    ErrorCode.InvalidRequest, "Duplicate topic name."));
            }
            else if (!state.Image.Topics.TryGet(same.Key, out TopicImage? topic))
            {
                AddResult(response, same.Key, Uuid.Zero, new ApiError(ErrorCode.UnknownTopicOrPartition));
            }
            else if (duplicateIds.Contains(topic.Id) || !found.TryAdd(topic.Id, topic.Name))
            {
                found.Remove(topic.Id);
                AddResult(response, topic.Name, topic.Id, new ApiError(
                    ErrorCode.InvalidRequest, "The provided topic name maps to an ID that was already supplied."));
            }
        }
    }
}
