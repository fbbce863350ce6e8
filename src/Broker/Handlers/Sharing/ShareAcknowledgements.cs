using KRaftSharp.Broker.SharePartitions.Core;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Handlers.Sharing;

/// <summary>Validates the acknowledgements of a ShareFetch or ShareAcknowledge request.</summary>
internal sealed class ShareAcknowledgements(
    MetadataImage image, bool knowsRenewal, bool isRenewal, TopicFilter? mayRead)
{
    private readonly List<(TopicIdPartition Partition, IReadOnlyList<Acknowledgement> Said)> _valid = [];
    private readonly List<(TopicIdPartition Partition, ShareError? Error)> _errors = [];
    private readonly List<TopicIdPartition> _empty = [];

    /// <summary>The valid acknowledgements, for the group to apply.</summary>
    public IReadOnlyList<(TopicIdPartition Partition, IReadOnlyList<Acknowledgement> Said)> Valid => _valid;

    /// <summary>The validation results. Partitions without acknowledgements appear as successful only if another
    /// partition has valid ones.</summary>
    public IEnumerable<(TopicIdPartition Partition, ShareError? Error)> Results => _valid.Count == 0
        ? _errors
        : _errors.Concat(_empty.Select(partition => (partition, (ShareError?)null)));

    public void Add(TopicIdPartition partition, IReadOnlyList<Acknowledgement> acks)
    {
        ErrorCode error = image.Topics.ById.GetValueOrDefault(partition.TopicId) switch
        {
            null => ErrorCode.UnknownTopicId,
            _ when !IsWellFormed(acks) => ErrorCode.InvalidRequest,
            var topic when mayRead?.Invoke(topic.Name) == false => ErrorCode.TopicAuthorizationFailed,
            var topic when !topic.Partitions.ContainsKey(partition.Partition) => ErrorCode.UnknownTopicOrPartition,
            _ => ErrorCode.None,
        };
        if (error != ErrorCode.None)
        {
            _errors.Add((partition, new ShareError(error, null)));
        }
        else if (acks.Count == 0)
        {
            _empty.Add(partition);
        }
        else
        {
            _valid.Add((partition, acks));
        }
    }

    private bool IsWellFormed(IReadOnlyList<Acknowledgement> acks)
    {
        AcknowledgeType max = knowsRenewal ? AcknowledgeType.Renew : AcknowledgeType.Reject;
        long end = -1;
        foreach (Acknowledgement one in acks)
        {
            if (one.FirstOffset > one.LastOffset || one.FirstOffset < end || one.Types.Count == 0
                || (one.Types.Count > 1 && one.LastOffset - one.FirstOffset != one.Types.Count - 1))
            {
                return false;
            }

            foreach (sbyte type in one.Types)
            {
                if (type < 0 || type > (sbyte)max || (type == (sbyte)AcknowledgeType.Renew && !isRenewal))
                {
                    return false;
                }
            }

            end = one.LastOffset;
        }

        return true;
    }
}
