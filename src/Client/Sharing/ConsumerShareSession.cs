using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Sharing;

/// <summary>The share session with one broker: its partitions and the next epoch.</summary>
internal sealed class ConsumerShareSession
{
    private const int FirstEpoch = 0;
    private const int FinalEpoch = -1;

    private HashSet<SharedPartition> _known = [];

    public int Epoch { get; private set; } = FirstEpoch;

    /// <summary>True when a session exists. Otherwise the next request must be a fetch without
    /// acknowledgements.</summary>
    public bool IsOpen => Epoch != FirstEpoch;

    /// <summary>Adds the session epoch, the changed partitions and the acknowledgements to a request.</summary>
    /// <param name="wanted">The session keeps this set, so it must not change afterwards.</param>
    public void Fill(ShareFetchRequest request, HashSet<SharedPartition> wanted, Acknowledgements acks)
    {
        request.ShareSessionEpoch = Epoch;
        foreach (IGrouping<Uuid, SharedPartition> topic in Without(wanted, _known).Union(acks.Partitions)
            .GroupBy(partition => partition.TopicId))
        {
            request.Topics.Add(new ShareFetchRequest.FetchTopic
            {
                TopicId = topic.Key,
                Partitions = [.. topic.Select(partition => new ShareFetchRequest.FetchPartition
                {
                    PartitionIndex = partition.Name.Partition,
                    AcknowledgementBatches = [.. acks.RunsOf(partition).Select(
                        run => new ShareFetchRequest.AcknowledgementBatch
                        {
                            FirstOffset = run.First,
                            LastOffset = run.Last,
                            AcknowledgeTypes = [run.Type],
                        })],
                })],
            });
        }

        request.ForgottenTopicsData.AddRange(
            Without(_known, wanted).GroupBy(partition => partition.TopicId)
                .Select(topic => new ShareFetchRequest.ForgottenTopic
                {
                    TopicId = topic.Key,
                    Partitions = [.. topic.Select(partition => partition.Name.Partition)],
                }));
        _known = wanted;
    }

    public void Fill(ShareAcknowledgeRequest request, Acknowledgements acks, bool isLast)
    {
        request.ShareSessionEpoch = isLast ? FinalEpoch : Epoch;
        request.IsRenewAck = acks.HasRenewals;
        foreach (IGrouping<Uuid, SharedPartition> topic in acks.Partitions.GroupBy(partition => partition.TopicId))
        {
            request.Topics.Add(new ShareAcknowledgeRequest.AcknowledgeTopic
            {
                TopicId = topic.Key,
                Partitions = [.. topic.Select(partition => new ShareAcknowledgeRequest.AcknowledgePartition
                {
                    PartitionIndex = partition.Name.Partition,
                    AcknowledgementBatches = [.. acks.RunsOf(partition).Select(
                        run => new ShareAcknowledgeRequest.AcknowledgementBatch
                        {
                            FirstOffset = run.First,
                            LastOffset = run.Last,
                            AcknowledgeTypes = [run.Type],
                        })],
                })],
            });
        }
    }

    /// <summary>Advances the epoch after a response.</summary>
    public void AdvanceEpoch() => Epoch = Epoch == int.MaxValue ? 1 : Epoch + 1;

    /// <summary>Resets a lost or uncertain session. The next fetch opens a new one.</summary>
    public void ResetSession()
    {
        Epoch = FirstEpoch;
        _known = [];
    }

    private static IEnumerable<SharedPartition> Without(HashSet<SharedPartition> all, HashSet<SharedPartition> some) =>
        all == some ? [] : all.Where(partition => !some.Contains(partition));
}
