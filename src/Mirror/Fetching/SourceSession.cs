using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Mirror.Fetching;

/// <summary>The partitions that a mirror fetches from one broker, in an incremental session (KIP-227). A request costs
/// in proportion to the partitions that have changed.</summary>
internal sealed class SourceSession(short maxVersion) : FetchSessionState
{
    private readonly Dictionary<TopicPartition, MirroredPartition> _partitions = [];
    private readonly Dictionary<TopicPartition, MirroredPartition> _forgotten = [];
    private readonly Dictionary<Uuid, string> _names = [];
    private readonly List<MirroredPartition> _changed = [];
    private int _turn;

    /// <summary>The highest version in which all partitions can be named.</summary>
    public short Version { get; private set; } = maxVersion;

    public bool IsEmpty => _partitions.Count == 0;

    /// <summary>Adds a partition. The caller has removed an earlier one of its name.</summary>
    public void Add(MirroredPartition partition)
    {
        if (_forgotten.Remove(partition.Name, out MirroredPartition? old) && old != partition)
        {
            Restart();
        }

        if (partition.FetchId.IsZero && Version > ForeignLog.LastFetchWithNames)
        {
            Version = ForeignLog.LastFetchWithNames;
            Restart();
        }

        _partitions[partition.Name] = partition;
        _names[partition.FetchId] = partition.Name.Topic;
        partition.SentOffset = -1;
        _changed.Add(partition);
    }

    public void Remove(MirroredPartition partition)
    {
        if (Has(partition))
        {
            _partitions.Remove(partition.Name);
            _forgotten[partition.Name] = partition;
        }
    }

    public void Moved(MirroredPartition partition) => _changed.Add(partition);

    public MirroredPartition? Find(FetchResponse.FetchableTopicResponse topic, int index) =>
        (topic.TopicId.IsZero ? topic.Topic : _names.GetValueOrDefault(topic.TopicId)) is { } name
            ? _partitions.GetValueOrDefault(new TopicPartition(name, index))
            : null;

    public void Fill(FetchRequest request, int partitionMaxBytes)
    {
        Stamp(request);
        if (IsFull)
        {
            // The size limit favours the first partitions. Without a session, the broker does not take turns.
            _turn = (_turn + 1) % _partitions.Count;
            _changed.Clear();
            _changed.AddRange(_partitions.Values.Skip(_turn).Concat(_partitions.Values.Take(_turn)));
            _changed.ForEach(static partition => partition.SentOffset = -1);
            _forgotten.Clear();
        }

        FetchRequest.FetchTopic? topic = null;
        foreach (MirroredPartition partition in _changed)
        {
            if (partition.SentOffset == partition.FetchOffset || !Has(partition))
            {
                continue;
            }

            if (topic?.Topic != partition.Name.Topic)
            {
                request.Topics.Add(topic = new() { Topic = partition.Name.Topic, TopicId = partition.FetchId });
            }

            topic.Partitions.Add(new FetchRequest.FetchPartition
            {
                Partition = partition.Name.Partition,
                CurrentLeaderEpoch = partition.SourceEpoch,
                FetchOffset = partition.SentOffset = partition.FetchOffset,
                PartitionMaxBytes = partitionMaxBytes,
            });
        }

        AddForgotten(request, _forgotten.Values.Select(one => (one.Name.Topic, one.FetchId, one.Name.Partition)));
        _changed.Clear();
        _forgotten.Clear();
    }

    private bool Has(MirroredPartition partition) => _partitions.GetValueOrDefault(partition.Name) == partition;
}
