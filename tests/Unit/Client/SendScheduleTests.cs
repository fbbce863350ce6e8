using KRaftSharp.Client;
using KRaftSharp.Client.Network;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Client;

/// <summary>A producer on one thread and a manual clock, with brokers that respond when the test says so.</summary>
public sealed class SendScheduleTests
{
    private const int Partitions = 6;
    private const int LingerMs = 20;
    private const int MaxInFlight = 2;
    private const int RecordsPerBatch = 3;
    private const int BatchBytes = 425;

    private readonly ModelCluster _cluster = new(1, Partitions, faulty: false);
    private readonly ManualTime _time = new();
    private readonly List<(int Broker, Action Respond)> _inFlight = [];
    private readonly List<long>[] _unsentSinceMs = [.. Enumerable.Range(0, Partitions).Select(_ => new List<long>())];
    private int _flushes;
    private int _sentEarly;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(GeneratedValues.First(1), 20)];

    private ClientRuntime Runtime => new CallbackConnector(ReceiveAsync).RuntimeOn(_time);

    [Theory]
    [MemberData(nameof(Seeds))]
    public Task Send_AnyOrderOfEvents_BatchLeavesExactlyWhenDueAndItsBrokerHasRoom(int seed) => RunAsync(producer =>
    {
        Random random = new(seed);
        for (int step = 0; step < 1000; step++)
        {
            Action next = random.Next(100) switch
            {
                < 55 => () => Send(producer, random.Next(1 + (seed % Partitions))),
                < 80 => () => Respond(1 + random.Next(3)),
                < 99 => () => _time.Advance(random.Next(LingerMs / 2)),
                _ => () => _ = FlushAsync(producer),
            };
            next();

            Assert.Equal(0, _sentEarly);
            Assert.All(Enumerable.Range(0, Partitions), partition => Assert.InRange(
                _inFlight.Count(call => call.Broker == _cluster.Partitions[partition].Leader),
                IsDue(partition) ? MaxInFlight : 0, MaxInFlight));
        }
    });

    [Fact]
    public Task Send_WaitsForMemory_LingeringBatchesLeave() => RunAsync(
        producer =>
        {
            Send(producer, 0);
            Send(producer, 1);
            Assert.Empty(_inFlight);

            Send(producer, 2);
            Assert.Equal([1, 2], _inFlight.Select(call => call.Broker).Order());

            Respond(1);
            _time.Advance(LingerMs);
            Assert.Empty(_unsentSinceMs[2]);
        },
        bufferBytes: 2 * BatchBytes);

    [Theory]
    [InlineData(1, 1, 0, 12)]
    [InlineData(1, 1, 2, 0)]
    [InlineData(2, 2, 0, 12)]
    [InlineData(2, 2, 2, 0)]
    [InlineData(1, 2, 0, 0)]
    public Task Send_InRounds_SkipsLingerOnlyIfTheyAreEqualAndPrompt(int odd, int even, int pauseMs, int skipped) =>
        RunAsync(producer =>
        {
            for (int round = 1; round <= 20; round++)
            {
                SendRound(producer, round % 2 == 1 ? odd : even, pauseMs);
            }

            Assert.Equal(skipped, _sentEarly);
        });

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public Task Send_RoundOfAnotherSize_LingersAgainButNoLonger(int records) => RunAsync(producer =>
    {
        for (int round = 1; round <= 10; round++)
        {
            SendRound(producer, 2, pauseMs: 0);
        }

        for (int partition = 0; partition < records; partition++)
        {
            Send(producer, partition);
        }

        Assert.Equal(records - 1, _inFlight.Count);
        _time.Advance(LingerMs);
        Assert.Equal(records, _inFlight.Count);
        Array.ForEach([1, 2, 3], Respond);
        _sentEarly = 0;
        SendRound(producer, 2, pauseMs: 0);
        Assert.Equal(0, _sentEarly);
    });

    [Fact]
    public void Scan_EmptiedQueue_IsSkippedUntilItsNextBatch()
    {
        using MemoryBudget memory = new(0, Runtime);
        using SendSchedule schedule = new(Runtime, memory);
        PartitionQueue queue = new(new("orders", 0));
        long nextMs = long.MaxValue;
        for (int round = 0; round < 4; round++)
        {
            AddBatch();
            Assert.True(schedule.Poll(Assert.Single(schedule.BeginScan()), 0, ref nextMs));
            Assert.False(schedule.OnChanged(queue));
            while (queue.Count > 0)
            {
                queue.TakeIf(0, static (_, _) => true);
            }

            Assert.False(schedule.Poll(queue, 0, ref nextMs));
            if (round == 1)
            {
                AddBatch(); // during the scan
            }

            Assert.False(schedule.EndScan(0, nextMs));
            Assert.Equal(queue.Count, schedule.BeginScan().Count);
        }

        void AddBatch()
        {
            queue.Add(new ProducerBatch(queue, new(), 0, 0, 0, deadlineMs: 1));
            Assert.True(schedule.OnChanged(queue));
        }
    }

    // Without the test runner's synchronization context, every continuation runs inline.
    private Task RunAsync(Action<KafkaProducer> test, int bufferBytes = 1 << 20) => Task.Run(() => test(
        KafkaProducer.Create(
            new ProducerOptions
            {
                BootstrapServers = "broker:1",
                EnableIdempotence = false,
                Linger = TimeSpan.FromMilliseconds(LingerMs),
                MaxInFlight = MaxInFlight,
                BatchSize = BatchBytes,
                BufferMemory = bufferBytes,
            },
            Runtime)));

    private bool IsDue(int partition) => _unsentSinceMs[partition] is [var sinceMs, ..] unsent
        && (unsent.Count > RecordsPerBatch || _flushes > 0 || _time.NowMs >= sinceMs + LingerMs);

    private void Send(KafkaProducer producer, int partition)
    {
        _unsentSinceMs[partition].Add(_time.NowMs);
        _ = producer.SendAsync(new() { Topic = ModelCluster.Topic, Partition = partition, Value = new byte[100] })
            .AsTask();
    }

    private void SendRound(KafkaProducer producer, int records, int pauseMs)
    {
        for (int i = 0; i < records; i++)
        {
            Send(producer, 0);
        }

        _time.Advance(LingerMs);
        Respond(1);
        _time.Advance(pauseMs);
    }

    private async Task FlushAsync(KafkaProducer producer)
    {
        _flushes++;
        await producer.FlushAsync();
        _flushes--;
    }

    private void Respond(int broker)
    {
        var oldest = _inFlight.Find(call => call.Broker == broker);
        _inFlight.Remove(oldest);
        oldest.Respond?.Invoke();
    }

    private Task<BrokerResponse> ReceiveAsync(int broker, IApiMessage request)
    {
        BrokerResponse response = new(ResponseStatus.Ok, _cluster.Handle(broker, request), 0, null, null);
        if (request is not ProduceRequest produce)
        {
            return Task.FromResult(response);
        }

        foreach (ProduceRequest.PartitionProduceData data in produce.TopicData[0].PartitionData)
        {
            Assert.True(RecordBatchView.TryParse(data.Records!.Value.Span, out RecordBatchView batch));
            _sentEarly += IsDue(data.Index) ? 0 : 1;
            _unsentSinceMs[data.Index].RemoveRange(0, batch.RecordCount);
        }

        TaskCompletionSource<BrokerResponse> pending = new();
        _inFlight.Add((broker, () => pending.SetResult(response)));
        return pending.Task;
    }
}
