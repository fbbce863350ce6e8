using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Producer;

/// <summary>A Produce request and its batches, at most one per partition.</summary>
internal sealed class ProduceFlight(int nodeId, ProducerOptions options)
{
    // Version 13 requires topic ids.
    private const short LastVersionWithNames = 12;

    // From version 12 on the broker itself adds partitions to the transaction (KIP-890).
    private const short LastVersionWithAddedPartitions = 11;

    private int _bytes;

    public int NodeId => nodeId;

    public List<ProducerBatch> Batches { get; } = [];

    /// <summary>True when the batch fits within the request size limit. The first batch always fits.</summary>
    public bool HasRoomFor(ProducerBatch batch) =>
        Batches.Count == 0 || _bytes + batch.Builder.UncompressedSize <= options.MaxRequestSize;

    public void Add(ProducerBatch batch)
    {
        batch.NodeId = nodeId;
        Batches.Add(batch);
        _bytes += batch.Bytes.Length;
    }

    /// <param name="isImplicit">True if brokers add partitions to the transaction implicitly.</param>
    /// <param name="versions">The versions that can encode the request.</param>
    public ProduceRequest ToRequest(ClusterView view, bool isImplicit, out VersionRange versions)
    {
        ProduceRequest request = new()
        {
            TransactionalId = options.TransactionalId,
            Acks = (short)options.Acks,
            TimeoutMs = (int)options.RequestTimeout.TotalMilliseconds,
        };
        bool haveIds = true;
        Dictionary<string, ProduceRequest.TopicProduceData> topics = [];
        foreach (ProducerBatch batch in Batches)
        {
            (string topic, int partition) = batch.Queue.Partition;
            if (!topics.TryGetValue(topic, out ProduceRequest.TopicProduceData? data))
            {
                Uuid id = view.Topics.GetValueOrDefault(topic)?.Id ?? default;
                haveIds &= !id.IsZero;
                topics.Add(topic, data = new ProduceRequest.TopicProduceData { Name = topic, TopicId = id });
                request.TopicData.Add(data);
            }

            data.PartitionData.Add(
                new ProduceRequest.PartitionProduceData { Index = partition, Records = batch.Bytes });
        }

        short highest = haveIds ? short.MaxValue : LastVersionWithNames;
        versions = new VersionRange(
            3, options.TransactionalId is null || isImplicit ? highest : LastVersionWithAddedPartitions);
        return request;
    }
}
