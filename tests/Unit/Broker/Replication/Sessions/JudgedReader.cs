using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tests.Unit.Broker.Replication.Sessions;

/// <summary>A consumer that compares each of its responses with that of the same fetch on a new connection.</summary>
/// <remarks>Like a real consumer, it leaves out a partition for a while after an error. Without a session it names its
/// partitions in a rotating order, as librdkafka does.</remarks>
internal sealed class JudgedReader
{
    private const int ParkMs = 300;
    private const int NoSession = -1;

    private readonly ChangingTopics _topics;
    private readonly Prng _random;
    private readonly bool _isIncremental;
    private readonly int _node;
    private readonly short _version;
    private readonly sbyte _isolation;
    private readonly ManualConnection _connection;
    private readonly List<Position> _positions = [];
    private readonly Dictionary<Key, Result> _lastResults = [];
    private List<Position> _inSession = [];
    private Pending<FetchResponse>? _parked;
    private int _session;
    private int _epoch;

    public JudgedReader(ChangingTopics topics, Prng random, bool isIncremental)
    {
        (_topics, _random, _isIncremental) = (topics, random, isIncremental);
        (_node, _isolation) = (random.Between(1, 2), (sbyte)random.Below(2));
        _version = random.Below(2) == 0 ? (short)12 : (short)16;
        _connection = topics.Cluster.Connect(_node, ChangingTopics.Reader);
        Array.ForEach(ChangingTopics.All, Resume);
    }

    public HashSet<ErrorCode> Errors { get; } = [];

    /// <summary>Fetches until nothing is new, and then once more, so that the partitions become idle.</summary>
    public void CatchUp()
    {
        Resume(ChangingTopics.All[_random.Below(ChangingTopics.All.Length)]);
        for (int quiet = 0; quiet < 2;)
        {
            FetchResponse response = Send(maxWaitMs: 0).Response!;
            Result[] expected = Judge(), actual = ResultsOf(response);
            if (_isIncremental)
            {
                // A partition that the response leaves out is unchanged. The order of a session is its own.
                Dictionary<Key, Result> named = actual.ToDictionary(result => result.Key);
                actual = [.. expected.Select(one => named.GetValueOrDefault(one.Key) ?? _lastResults[one.Key])];
                Assert.Empty(named.Keys.Except(expected.Select(one => one.Key)));
            }

            Assert.True(
                expected.SequenceEqual(actual), $"a session differs: {string.Join(' ', actual.Except(expected))}");
            quiet = Take(response) ? 0 : quiet + 1;
        }
    }

    public void Park() => _parked = Send(ParkMs);

    public void AssertAwakeIfThereIsNews() => Assert.True(
        _parked!.Response is not null || !Judge().Any(result => result.IsNews), "a parked fetch has missed news");

    public void AwaitParked() => Take(_parked!.Await());

    public void Close()
    {
        _connection.Send<FetchResponse>(new FetchRequest { SessionId = _session, SessionEpoch = NoSession }, _version);
        _connection.Close();
    }

    /// <summary>Begins to fetch a partition with the current metadata, unless it is fetched already.</summary>
    private void Resume(TopicPartition partition)
    {
        if (_positions.TrueForAll(one => one.Partition != partition)
            && _topics.Image.TryGet(partition.Topic, out TopicImage? topic))
        {
            long start = _topics.Cluster.Nodes[_node].Replicas!.Get(partition)?.Log.LogStartOffset ?? 0;
            Key key = _version < 13
                ? new(partition.Topic, Uuid.Zero, partition.Partition)
                : new("", topic.Id, partition.Partition);
            int epoch = _random.Below(2) == 0 ? -1 : topic.Partitions[partition.Partition].LeaderEpoch;
            _positions.Add(new Position(partition, key, start, epoch));
        }
    }

    private Pending<FetchResponse> Send(int maxWaitMs)
    {
        if (_positions is [var first, ..])
        {
            _positions.RemoveAt(0);
            _positions.Add(first);
        }

        // A session without partitions ends, so such a request begins a new one.
        _epoch = _positions.Count == 0 || _inSession.Count == 0 ? 0 : _epoch;
        FetchRequest request = RequestFor(_epoch > 0 ? _positions.Except(_inSession) : _positions, maxWaitMs);
        if (_isIncremental)
        {
            IEnumerable<Key> dropped = _inSession.Select(one => one.Key).Except(_positions.Select(one => one.Key));
            foreach (Key key in _epoch > 0 ? dropped : [])
            {
                request.ForgottenTopicsData.Add(
                    new() { Topic = key.Topic, TopicId = key.Id, Partitions = [key.Index] });
            }

            (request.SessionId, request.SessionEpoch, _inSession) = (_session, _epoch++, [.. _positions]);
        }

        return _connection.Send<FetchResponse>(request, _version);
    }

    private FetchRequest RequestFor(IEnumerable<Position> positions, int maxWaitMs)
    {
        FetchRequest request = new() { MaxWaitMs = maxWaitMs, MinBytes = 1, IsolationLevel = _isolation };
        request.Topics.AddRange(positions.Select(one => new FetchRequest.FetchTopic
        {
            Topic = one.Key.Topic,
            TopicId = one.Key.Id,
            Partitions =
            [
                new()
                {
                    Partition = one.Key.Index,
                    FetchOffset = one.Offset,
                    CurrentLeaderEpoch = one.Epoch,
                    PartitionMaxBytes = 100_000,
                },
            ],
        }));
        return request;
    }

    private Result[] Judge()
    {
        ManualConnection connection = _topics.Cluster.Connect(_node, ChangingTopics.Reader);
        FetchResponse response = connection.Send<FetchResponse>(RequestFor(_positions, 0), _version).Response!;
        connection.Close();
        return ResultsOf(response);
    }

    /// <summary>Moves on behind the records, and drops the partitions with errors. Returns false without either.
    /// </summary>
    private bool Take(FetchResponse response)
    {
        Assert.Equal(ErrorCode.None, response.ErrorCode);
        _session = response.SessionId;
        Assert.Equal(_isIncremental, _session != 0);
        List<Position> before = [.. _positions];
        foreach (Result result in ResultsOf(response))
        {
            int at = _positions.FindIndex(one => one.Key == result.Key);
            _lastResults[result.Key] = result with { NextOffset = null, Records = "" };
            if (result.Error != ErrorCode.None)
            {
                Errors.Add(result.Error);
                _positions.RemoveAt(at);
                _inSession = _inSession.ConvertAll(one => one.Key == result.Key ? one with { Offset = -1 } : one);
            }
            else if (result.NextOffset is { } next)
            {
                _positions[at] = _positions[at] with { Offset = next };
            }
        }

        return !before.SequenceEqual(_positions);
    }

    private Result[] ResultsOf(FetchResponse response) =>
        [.. response.Responses.SelectMany(topic => topic.Partitions, ResultOf)];

    private Result ResultOf(FetchResponse.FetchableTopicResponse topic, FetchResponse.PartitionData data)
    {
        long? next = null;
        foreach (RecordBatchView batch in new RecordBatchEnumerator(data.Records.GetValueOrDefault().Span))
        {
            next = batch.NextOffset;
        }

        // As in Kafka, a session knows the name of a deleted topic, and so has other errors for its id.
        ErrorCode error = _isIncremental && data.ErrorCode is ErrorCode.UnknownTopicId or ErrorCode.InconsistentTopicId
            ? ErrorCode.UnknownTopicOrPartition
            : data.ErrorCode;
        string records = Convert.ToHexString(data.Records.GetValueOrDefault().Span)
            + string.Concat(data.AbortedTransactions?.Select(one => $" {one.ProducerId}@{one.FirstOffset}") ?? []);
        return new Result(
            new Key(topic.Topic, topic.TopicId, data.PartitionIndex), error,
            (data.HighWatermark, data.LastStableOffset, data.LogStartOffset), next, records);
    }

    private sealed record Key(string Topic, Uuid Id, int Index);

    private sealed record Position(TopicPartition Partition, Key Key, long Offset, int Epoch);

    private sealed record Result(
        Key Key, ErrorCode Error, (long High, long Stable, long Start) Offsets, long? NextOffset, string Records)
    {
        /// <summary>True for a result that must end a wait. New offsets alone do not, as in Kafka.</summary>
        public bool IsNews => NextOffset is not null || Error != ErrorCode.None;
    }
}
