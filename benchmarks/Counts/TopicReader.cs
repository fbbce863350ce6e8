using KRaftSharp.Benchmarks.Load;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Benchmarks.Counts;

/// <summary>A consumer of all partitions of a topic, with a fetch session (KIP-227) or without one.</summary>
internal sealed class TopicReader(LoadConnection leader, CountedLoad load)
{
    private readonly long[] _offsets = new long[load.Partitions];
    private readonly List<int> _moved = [.. Enumerable.Range(0, load.Partitions)];
    private int _session;
    private int _epoch;

    public long Records => _offsets.Sum();

    /// <summary>Sends a fetch that waits for records. In a session, it names only the partitions whose offset has
    /// moved.</summary>
    public void SendFetch()
    {
        List<int> named = load.HasSession ? _moved : [.. Enumerable.Range(0, load.Partitions)];
        IEnumerable<FetchRequest.FetchPartition> partitions = named.Select(index => new FetchRequest.FetchPartition
        {
            Partition = index,
            FetchOffset = _offsets[index],
            PartitionMaxBytes = 1 << 20,
        });
        leader.Send(LoadConnection.Encode(new FetchRequest
        {
            ReplicaId = -1,
            MaxWaitMs = 30_000,
            MinBytes = 1,
            SessionId = _session,
            SessionEpoch = load.HasSession ? _epoch++ : -1,
            Topics = named.Count == 0 ? [] : [new() { Topic = load.Name, Partitions = [.. partitions] }],
        }));
        _moved.Clear();
    }

    public void Receive()
    {
        var response = leader.Receive<FetchResponse>(ApiKey.Fetch);
        LoadConnection.Check(response.ErrorCode);
        _session = response.SessionId;
        foreach (FetchResponse.PartitionData partition in response.Responses.SelectMany(topic => topic.Partitions))
        {
            LoadConnection.Check(partition.ErrorCode);
            int bytes = 0;
            while (partition.Records is { } records && RecordBatchView.TryParse(records.Span[bytes..], out var batch))
            {
                (_offsets[partition.PartitionIndex], bytes) = (batch.NextOffset, bytes + batch.SizeInBytes);
            }

            if (bytes > 0)
            {
                _moved.Add(partition.PartitionIndex);
            }
        }
    }
}
