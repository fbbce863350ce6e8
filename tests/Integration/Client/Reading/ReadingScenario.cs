using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Client.Reading;

/// <summary>An application that is stopped in each way and restarted, with a ledger of its unfinished records.
/// </summary>
/// <remarks>The seed draws what the application does. The threads are real, so the checks hold for any timing.
/// </remarks>
internal sealed class ReadingScenario(KafkaTestCluster cluster, Way way, int seed) : IRebalanceListener
{
    private readonly Random _random = new((seed * 100) + (int)way);
    private readonly string _name = $"seed{seed}";
    private readonly HashSet<(int Partition, long Offset)> _unfinished = [];
    private readonly Dictionary<TopicPartition, long> _expected = [];
    private readonly SemaphoreSlim _turn = new(1);
    private KafkaProducer _producer = null!;
    private ConsumerOptions _options = null!;
    private CancellationTokenSource _stop = null!;
    private Task _rival = Task.CompletedTask;
    private TopicPartition? _paused;
    private Ending _ending;
    private int _partitions;
    private int _recordsToEnding;

    private enum Ending
    {
        AfterWork,
        Throws,
        CancelledWork,
        SkippedWork,
        AllDone,
    }

    private bool IsShared => way is Way.ShareLoop or Way.ShareHandler;

    private bool IsLoop => way is Way.Loop or Way.TypedLoop or Way.BatchLoop or Way.ShareLoop;

    public async Task RunAsync()
    {
        await using KafkaAdmin admin = cluster.CreateAdmin();
        await using KafkaProducer producer = _producer = cluster.CreateProducer(
            new() { Compression = Draw(CompressionCodec.None, CompressionCodec.Lz4), BatchSize = Draw(200, 16_384) });
        _partitions = _random.Next(1, 5);
        await cluster.CreateTopicAsync(_name, _partitions);
        await admin.Configs.AlterAsync(
            ConfigResource.Group(_name), [ConfigChange.Set("share.auto.offset.reset", "earliest")]);
        _options = DrawOptions();
        Ending[] endings = Enum.GetValues<Ending>();
        _random.Shuffle(endings.AsSpan(..^1));
        foreach (Ending ending in endings.Where(IsPromised))
        {
            await LiveAsync(ending);
            if (!IsShared)
            {
                foreach ((TopicPartition partition, var committed) in await admin.Groups.ListOffsetsAsync(_name))
                {
                    AssertFinishedBefore(partition, committed.Offset, "commit");
                }
            }
        }
    }

    public ValueTask OnRevokedAsync(KafkaConsumer consumer, IReadOnlyList<TopicPartition> partitions)
    {
        foreach (TopicPartition partition in partitions)
        {
            _expected.Remove(partition);
            _paused = _paused == partition ? null : _paused;
        }

        return default;
    }

    // A consumer's loop takes an exception for a break, and a worker makes a dead letter of it.
    private bool IsPromised(Ending ending) => ending switch
    {
        Ending.Throws => way != Way.Worker && (!IsLoop || IsShared),
        Ending.SkippedWork => IsLoop,
        _ => true,
    };

    private ConsumerOptions DrawOptions() => new()
    {
        BootstrapServers = cluster.BootstrapServers,
        GroupId = _name,
        GroupProtocol = Draw(GroupProtocol.Classic, GroupProtocol.Consumer),
        OffsetReset = OffsetReset.Earliest,
        MaxPollRecords = Draw(3, 20, 500),
        MaxPartitionFetchBytes = Draw(300, 1 << 20),
        PrefetchMaxBytes = Draw(4000, 1 << 26),
        AutoCommitInterval = TimeSpan.FromMilliseconds(Draw(1, 60_000)),
        HeartbeatInterval = TimeSpan.FromMilliseconds(20),
        FetchMaxWait = TimeSpan.FromMilliseconds(20),
        RetryBackoff = TimeSpan.FromMilliseconds(5),
    };

    private async Task LiveAsync(Ending ending)
    {
        (_ending, _recordsToEnding) = (ending, _random.Next(1, 30));
        await ArriveAsync(_recordsToEnding + _random.Next(20));
        using CancellationTokenSource stop = _stop = new(Wait.Timeout);
        try
        {
            await new Readers(_options, this, WorkAsync, stop).RunAsync(way, _producer);
        }
        catch (Exception error) when (error is OperationCanceledException or ArithmeticException)
        {
            // This is how the application ends.
        }

        await _rival;
        Assert.True(
            ending == Ending.AllDone ? _unfinished.Count == 0 : _recordsToEnding <= 0,
            $"{_name}, {ending}: never delivered: {string.Join(", ", _unfinished)}");
    }

    private async Task<bool> WorkAsync(ConsumerRecord record, KafkaConsumer? steered, CancellationToken stopping)
    {
        await _turn.WaitAsync(stopping);
        try
        {
            bool ends = --_recordsToEnding <= 0 && _ending != Ending.AllDone;
            if (ends && _ending != Ending.AfterWork)
            {
                await InterruptAsync(stopping);
                return true;
            }

            _unfinished.Remove((record.Partition, record.Offset));
            if (_recordsToEnding > 0)
            {
                await DisturbAsync();
            }

            if (steered is not null)
            {
                await SteerAsync(steered, record);
            }

            return !ends && _unfinished.Count > 0;
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task InterruptAsync(CancellationToken stopping)
    {
        if (_ending == Ending.Throws)
        {
            throw new ArithmeticException();
        }

        await _stop.CancelAsync();
        if (_ending == Ending.CancelledWork)
        {
            await Task.Delay(Timeout.Infinite, stopping);
        }
    }

    private async Task DisturbAsync()
    {
        switch (_random.Next(16))
        {
            case 0 or 1:
                await ArriveAsync(_random.Next(1, 6));
                break;
            case 2:
                await Task.Delay(25); // beyond a heartbeat, a fetch and a commit interval
                break;
            case 3 when _rival.IsCompletedSuccessfully && !IsShared:
                _rival = JoinAndLeaveAsync();
                break;
        }
    }

    private async Task SteerAsync(KafkaConsumer consumer, ConsumerRecord record)
    {
        TopicPartition own = record.TopicPartition;
        Assert.True(_paused != own, $"{own} is paused, but was delivered");
        Assert.True(_expected.GetValueOrDefault(own, record.Offset) == record.Offset, $"{own} is out of order");
        _expected[own] = record.Offset + 1;
        foreach ((TopicPartition partition, OffsetAndMetadata position) in consumer.Positions())
        {
            AssertFinishedBefore(partition, position.Offset, "position");
        }

        if (_paused is { } paused)
        {
            consumer.Resume(paused);
            _paused = null;
        }

        switch (_recordsToEnding > 0 ? _random.Next(12) : -1)
        {
            case 0:
                consumer.Seek(own, _expected[own] = Math.Max(record.Offset - _random.Next(4), 0));
                break;
            case 1 when _partitions > 1:
                consumer.Pause(own);
                _paused = own;
                await ArriveAsync(1, (own.Partition + 1) % _partitions); // its step ends the pause
                break;
        }
    }

    private async Task JoinAndLeaveAsync()
    {
        await using KafkaConsumer rival = KafkaConsumer.Create(_options);
        rival.Subscribe(_name);
        while (rival.GroupMetadata.GenerationId <= 0)
        {
            using FetchedRecords fetched = await rival.PollAsync(TimeSpan.FromMilliseconds(30));
            fetched.Rewind();
        }
    }

    private async Task ArriveAsync(int count, int? partition = null)
    {
        RecordMetadata[] sent = await Task.WhenAll(Enumerable.Range(0, count).Select(_ => _producer.SendAsync(
            new() { Topic = _name, Partition = partition ?? _random.Next(_partitions), Value = new byte[20] })
            .AsTask()));
        _unfinished.UnionWith(sent.Select(one => (one.Partition.Partition, one.Offset)));
    }

    private void AssertFinishedBefore(TopicPartition partition, long offset, string what) => Assert.False(
        partition.Topic == _name && _unfinished.Any(one => one.Partition == partition.Partition && one.Offset < offset),
        $"{partition}, {_ending}: the {what} {offset} has passed an unfinished record");

    private T Draw<T>(params T[] choices) => choices[_random.Next(choices.Length)];
}
