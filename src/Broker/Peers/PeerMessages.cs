using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Peers;

/// <summary>Builds the requests with which a node uses topics as a client does.</summary>
internal static class PeerMessages
{
    /// <summary>The timestamp that selects the high watermark, which is the end that consumers see.</summary>
    public const long Latest = -1;

    public const long Earliest = -2;

    private const int NoEpoch = -1;
    private const int Consumer = -1;
    private const short AllReplicas = -1;
    private const int LookupTimeoutMs = 10_000;

    /// <param name="partitions">-1 selects the controller's default, as it does for the replication factor.</param>
    public static CreateTopicsRequest.CreatableTopic NewTopic(
        string name, int partitions, int replicationFactor, params (string Name, string Value)[] configs) => new()
        {
            Name = name,
            NumPartitions = partitions,
            ReplicationFactor = (short)replicationFactor,
            Configs = [.. from config in configs
                          select new CreateTopicsRequest.CreatableTopicConfig
                          {
                              Name = config.Name,
                              Value = config.Value,
                          }],
        };

    public static CreateTopicsRequest CreateTopics(List<CreateTopicsRequest.CreatableTopic> topics, TimeSpan timeout) =>
        new() { Topics = topics, TimeoutMs = ServerTimeoutMs(timeout) };

    public static ProduceRequest Produce(TopicImage topic, int partition, ReadOnlyMemory<byte> batch, TimeSpan timeout)
    {
        ProduceRequest.PartitionProduceData data = new() { Index = partition, Records = batch };
        return new ProduceRequest
        {
            Acks = AllReplicas,
            TimeoutMs = ServerTimeoutMs(timeout),
            TopicData = [new() { Name = topic.Name, TopicId = topic.Id, PartitionData = [data] }],
        };
    }

    /// <summary>Builds a fetch that does not wait. Read its response with <see cref="DataOf"/>.</summary>
    public static FetchRequest Fetch(
        TopicImage topic, int partition, long offset, int maxBytes, bool onlyCommitted = false,
        int leaderEpoch = NoEpoch) =>
        Fetch((topic.Name, topic.Id), partition, offset, maxBytes, onlyCommitted, leaderEpoch);

    /// <summary>Builds such a fetch for a topic of any cluster.</summary>
    public static FetchRequest Fetch(
        (string Name, Uuid Id) topic, int partition, long offset, int maxBytes, bool onlyCommitted, int leaderEpoch)
    {
        FetchRequest.FetchPartition wanted = new()
        {
            Partition = partition,
            CurrentLeaderEpoch = leaderEpoch,
            FetchOffset = offset,
            PartitionMaxBytes = maxBytes,
        };
        return new FetchRequest
        {
            MaxBytes = maxBytes,
            IsolationLevel = (sbyte)(onlyCommitted ? 1 : 0),
            Topics = [new() { Topic = topic.Name, TopicId = topic.Id, Partitions = [wanted] }],
        };
    }

    /// <summary>Returns the only partition, or the error of the whole response. A throttled response is empty.
    /// </summary>
    public static FetchResponse.PartitionData DataOf(FetchResponse response) => response switch
    {
        { ErrorCode: not ErrorCode.None } => new() { ErrorCode = response.ErrorCode },
        { Responses: [{ Partitions: [var only] }] } => only,
        _ => new() { ErrorCode = ErrorCode.ThrottlingQuotaExceeded },
    };

    /// <param name="timestamp">Milliseconds since the Unix epoch, <see cref="Latest"/> or <see cref="Earliest"/>.
    /// </param>
    public static ListOffsetsRequest ListOffsets(
        IEnumerable<(string Topic, int Partition)> partitions, long timestamp, int leaderEpoch = NoEpoch)
    {
        ListOffsetsRequest request = new() { ReplicaId = Consumer, TimeoutMs = LookupTimeoutMs };
        foreach (var topic in partitions.GroupBy(key => key.Topic, key => new ListOffsetsRequest.ListOffsetsPartition
        {
            PartitionIndex = key.Partition,
            CurrentLeaderEpoch = leaderEpoch,
            Timestamp = timestamp,
        }))
        {
            request.Topics.Add(new() { Name = topic.Key, Partitions = [.. topic] });
        }

        return request;
    }

    public static IEnumerable<(string Topic, int Partition, ErrorCode Error, long Offset)> OffsetsOf(
        ListOffsetsResponse? response) => (response?.Topics ?? []).SelectMany(
            topic => topic.Partitions, (topic, one) => (topic.Name, one.PartitionIndex, one.ErrorCode, one.Offset));

    // The timeout inside a request is a second shorter than the sender's own. So the receiver gives up first and
    // responds with an error. If the sender gave up first, it would close the connection.
    private static int ServerTimeoutMs(TimeSpan timeout) => (int)(timeout - TimeSpan.FromSeconds(1)).TotalMilliseconds;
}
