using System.Runtime.CompilerServices;
using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Client;

/// <summary>A consumer skips its quiet partitions, and must still notice whatever happens to one of them.</summary>
public sealed class QuietPartitionTests : IDisposable
{
    private const int Partitions = 30;

    private readonly InlineCluster _cluster = new(Partitions);
    private readonly Dictionary<int, Dictionary<int, FetchRequest.FetchPartition>> _sessions = [];
    private readonly Dictionary<int, long> _positions = [];
    private readonly HashSet<int> _paused = [];
    private readonly KafkaConsumer _consumer;
    private int _preferredReplica = -1;

    public QuietPartitionTests()
    {
        _cluster.Model.Respond = (broker, request) => request is FetchRequest fetch ? Fetch(broker, fetch) : null;
        _consumer = KafkaConsumer.Create(
            new() { BootstrapServers = "broker:1", OffsetReset = OffsetReset.Earliest }, _cluster.Runtime);
        Assign([.. Enumerable.Range(0, Partitions)]);
    }

    public void Dispose() => _consumer.Dispose();

    [Fact]
    public void Poll_OnePartitionGetsRecords_LooksOnlyAtThatOne()
    {
        Settle();
        for (int i = 0; i < 20; i++)
        {
            _cluster.Model.Partitions[7].Values.Add("x");
            Poll();
            Assert.All(AssignmentOf(_consumer).Active.States, state => Assert.Equal(7, state.Partition.Partition));
        }

        Settle();
        Assert.Equal(20, _positions[7]);
        Assert.Empty(AssignmentOf(_consumer).Active.States);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Poll_AnyChangesBetweenQuietTimes_ReadsEachRecordOnceAndFetchesNothingElse(int seed)
    {
        Random random = new(seed);
        for (int round = 0; round < 150; round++)
        {
            for (int changes = random.Next(1, 4); changes > 0; changes--)
            {
                Change(random, random.Next(Partitions));
                if (random.Next(2) == 0)
                {
                    Poll();
                }
            }

            Settle();
            int[] read = [.. _positions.Keys.Except(_paused).Order()];
            Assert.All(read, it => Assert.Equal(_cluster.Model.Partitions[it].EndOffset, _positions[it]));
            foreach (var led in read.GroupBy(it => _cluster.Model.Partitions[it].Leader))
            {
                Assert.Equal(led, _sessions[led.Key].Keys.Order());
            }
        }
    }

    [Fact]
    public void Poll_LeaderNamesABrokerThatTheMetadataLacks_AsksForMetadataAndBacksOff()
    {
        Settle();
        _cluster.Requests.Clear();
        _preferredReplica = 9;
        _consumer.Seek(new(ModelCluster.Topic, 7), 0);
        _cluster.Model.Partitions[7].Values.Add("x");

        Settle();
        Assert.Contains(_cluster.Requests, request => request is MetadataRequest);
        _preferredReplica = -1;
        Settle();

        Assert.Equal(1, _positions[7]);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_assignment")]
    private static extern ref Assignment AssignmentOf(KafkaConsumer consumer);

    private void Change(Random random, int index)
    {
        TopicPartition partition = new(ModelCluster.Topic, index);
        ModelPartition log = _cluster.Model.Partitions[index];
        switch (random.Next(7))
        {
            case 0 when _positions.ContainsKey(index):
                _consumer.Seek(partition, _positions[index] = random.NextInt64(log.EndOffset + 1));
                break;
            case 1 when _paused.Remove(index):
                _consumer.Resume(partition);
                break;
            case 1 when _positions.ContainsKey(index):
                _paused.Add(index);
                _consumer.Pause(partition);
                break;
            case 2:
                _cluster.Model.MoveLeader(index);
                break;
            case 3:
                int[] assigned = [.. _positions.Keys];
                Assign(assigned.Contains(index) ? [.. assigned.Except([index])] : [.. assigned, index]);
                break;
            case 4:
                _sessions.Remove(log.Leader);
                break;
            default:
                log.Values.AddRange(Enumerable.Repeat("x", random.Next(1, 8)));
                break;
        }
    }

    private void Assign(int[] indexes)
    {
        _positions.Keys.Except(indexes).ToList().ForEach(index => _positions.Remove(index));
        Array.ForEach(indexes, index => _positions.TryAdd(index, 0));
        _paused.IntersectWith(indexes);
        _consumer.Assign(indexes.Select(index => new TopicPartition(ModelCluster.Topic, index)));
    }

    private void Settle()
    {
        for (int i = 0; i < 40; i++)
        {
            Poll();
        }
    }

    private void Poll()
    {
        _cluster.Time.Advance(100);
        using FetchedRecords fetched = InlineCluster.Now(_consumer.PollAsync(TimeSpan.Zero));
        foreach (ConsumerRecord record in fetched.ToRecords())
        {
            Assert.DoesNotContain(record.Partition, _paused);
            Assert.Equal(_positions[record.Partition]++, record.Offset);
        }
    }

    private FetchResponse Fetch(int broker, FetchRequest request)
    {
        if (request.SessionEpoch == 0)
        {
            _sessions[broker] = [];
        }

        if (!_sessions.TryGetValue(broker, out var session))
        {
            return new FetchResponse { ErrorCode = ErrorCode.FetchSessionIdNotFound };
        }

        request.Topics.SelectMany(topic => topic.Partitions).ToList().ForEach(it => session[it.Partition] = it);
        request.ForgottenTopicsData.SelectMany(topic => topic.Partitions).ToList().ForEach(it => session.Remove(it));
        var news = session.Values.Select(it => _cluster.Model.Partitions[it.Partition].Read(broker, it))
            .Where(it => request.SessionEpoch == 0 || it.ErrorCode != ErrorCode.None || it.Records is { IsEmpty: false }
                || request.Topics.Exists(topic => topic.Partitions.Exists(one => one.Partition == it.PartitionIndex)));
        if (_preferredReplica >= 0)
        {
            news = news.Select(it => new FetchResponse.PartitionData
            {
                PartitionIndex = it.PartitionIndex,
                PreferredReadReplica = _preferredReplica,
            });
        }

        return new FetchResponse
        {
            SessionId = broker,
            Responses = [new() { Topic = ModelCluster.Topic, TopicId = ModelCluster.TopicId, Partitions = [.. news] }],
        };
    }
}
