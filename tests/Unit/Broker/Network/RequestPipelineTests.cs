using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Tests.Unit.Protocol.Records;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Broker.Network;

/// <summary>The bounds on one connection's work. The test is the handler, the sink and the scheduler's threads.
/// </summary>
public sealed class RequestPipelineTests : IRequestHandler, IResponseSink
{
    private static readonly MetadataRequest Small = new() { Topics = [] };

    private readonly Queue<Action> _threads = new();
    private readonly ManualTime _time = new();
    private readonly RequestMemory _memory;
    private readonly RequestPipeline _pipeline;
    private Func<RequestContext, Task<IApiMessage?>> _respond =
        static _ => Task.FromResult<IApiMessage?>(new MetadataResponse());

    private TimeSpan _gcPause;
    private int _partitions;
    private int _maxUnsent = int.MaxValue;
    private int _started;
    private int _sent;
    private int _flushes;
    private bool _isClosed;
    private bool _isBroker;

    public RequestPipelineTests()
    {
        _memory = new RequestMemory(ListenerKind.Broker, _time, heapBytes: 120 << 20);
        HandlerTable table = new HandlerTable(ListenerKind.Broker, static (_, handler) => handler)
            .Add(ApiKey.Fetch, this).Add(ApiKey.WriteTxnMarkers, this)
            .Add(ApiKey.Metadata, this).Add(ApiKey.OffsetCommit, this).Add(ApiKey.Produce, this, mayOverlap: true);
        ConnectionContext connection = new(1, "A", ListenerKind.Broker, "host") { Memory = _memory.Open(Assert.Fail) };
        PauseBudget pauses = new(_time, () => _gcPause);
        RequestProcessor processor = new(table, _time, NullLogger.Instance) { MayActAsBroker = _ => _isBroker };
        _pipeline = new RequestPipeline(processor, connection, this)
        {
            Scheduler = new NodeScheduler(_time, _threads.Enqueue, sharedThreads: 1, heavyThreads: 1, pauses)
            {
                CountElements = () => _partitions,
            },
        };
    }

    bool IResponseSink.IsCongested => _sent >= _maxUnsent;

    [Fact]
    public void RequestsSentAhead_ClientDoesNotRead_AreNotStarted()
    {
        _maxUnsent = 3;
        Receive(Small, 1000);
        RunThreads();
        Assert.Equal(3, _started);

        _maxUnsent = int.MaxValue;
        _pipeline.Resume();
        RunThreads();
        Assert.Equal((1000, 0), (_sent, _memory.UsedBytes));
    }

    [Fact]
    public void RequestsSentAhead_ConnectionClosesAfterOneTurn_AreDropped()
    {
        Receive(Small, 1000);
        int firstTurn = _started;
        _pipeline.Close();
        RunThreads();

        Assert.InRange(firstTurn, 1, 128);
        Assert.Equal(firstTurn, _started);
    }

    [Fact]
    public void Produces_ReceivedTogether_StartInlineAndShareOneFlush()
    {
        Receive(ProduceOf(ExpandingBatches.Of(CompressionCodec.Zstd, 1000)), 500);

        Assert.Equal((500, 1), (_sent, _flushes));
    }

    [Fact]
    public void Produces_ClientClosesAfterSending_AreAllStarted()
    {
        Receive(ProduceOf([]), 5000);
        _pipeline.EndInput();
        Assert.False(_isClosed);
        RunThreads();

        Assert.Equal((5000, true), (_started, _isClosed));
    }

    [Theory]
    [InlineData("all topics")]
    [InlineData("many names")]
    [InlineData("long names")]
    [InlineData("expanding batch")]
    public void ExpensiveRequest_Received_MovesToItsLaneInOneStep(string kind)
    {
        Receive(kind switch
        {
            "all topics" => new MetadataRequest { Topics = null },
            "many names" => MetadataOf(names: 30_000),
            "long names" => MetadataOf(names: 40, length: 30_000),
            _ => ProduceOf(ExpandingBatches.ZstdZeros(200 << 20)),
        });
        Assert.Equal(0, _started);

        Assert.Single(_threads)();
        Assert.Equal(1, _sent);
    }

    /// <summary>Each request pauses the process for 25 ms. Two of them exceed the credit by 20 ms.</summary>
    [Theory]
    [InlineData(30_000, 0, true, 2)]
    [InlineData(5000, 0, true, 2)]
    [InlineData(3000, 0, true, 3)]
    [InlineData(30_000, 0, false, 3)]
    [InlineData(30_000, 30_000, true, 3)]
    public void ManyElements_CausePauses_WaitOnlyBeyondTheClusterAndBesideOthers(
        int names, int partitions, bool hasOthers, int sentAtOnce)
    {
        _partitions = partitions;
        _respond = _ =>
        {
            _gcPause += TimeSpan.FromMilliseconds(25);
            _pipeline.Scheduler!.OnRequest(hasOthers ? Lane.Inline : Lane.Paced);
            return Task.FromResult<IApiMessage?>(new MetadataResponse());
        };

        Receive(MetadataOf(names), 3);
        RunThreads();
        _time.Advance(7990);
        RunThreads();
        Assert.Equal(sentAtOnce, _sent);

        _time.Advance(20);
        RunThreads();
        Assert.Equal(3, _sent);
    }

    [Theory]
    [InlineData(5000, true, 3)]
    [InlineData(30_000, true, 3)]
    [InlineData(5000, false, 2)]
    public void ManyMarkers_CausePauses_WaitOnlyIfTheSenderIsNoBroker(int partitions, bool isBroker, int sentAtOnce)
    {
        _isBroker = isBroker;
        _respond = _ =>
        {
            _gcPause += TimeSpan.FromMilliseconds(25);
            _pipeline.Scheduler!.OnRequest(Lane.Inline);
            return Task.FromResult<IApiMessage?>(new WriteTxnMarkersResponse());
        };
        WriteTxnMarkersRequest request = new() { Markers = [new()] };
        request.Markers[0].Topics.Add(new() { Name = "t", PartitionIndexes = [.. Enumerable.Range(0, partitions)] });

        Receive(request, 3);
        RunThreads();

        Assert.Equal(sentAtOnce, _sent);
    }

    [Fact]
    public void Request_WithTooManyElements_IsRejectedBeforeItIsAllocated()
    {
        byte[] frame = Encode(MetadataOf(names: 200_000));
        long before = GC.GetAllocatedBytesForCurrentThread();
        _pipeline.Receive(frame);
        RunThreads();

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 500_000);
        Assert.Equal((0, true), (_started, _isClosed));
    }

    [Theory]
    [InlineData(30, false)]
    [InlineData(30_000, true)]
    public void OffsetCommit_GroupIdRepeatedInEveryRecord_CountsForEveryPartition(int idLength, bool isRejected)
    {
        OffsetCommitRequest.OffsetCommitRequestPartition partition = new();
        Receive(new OffsetCommitRequest
        {
            GroupId = new string('g', idLength),
            Topics = [new() { Name = "t", Partitions = [.. Enumerable.Repeat(partition, 1000)] }],
        });
        RunThreads();

        Assert.Equal(isRejected, _isClosed);
    }

    [Fact]
    public void Response_GrowsBeyondTheLimit_ClosesTheConnection()
    {
        MetadataResponse.MetadataResponseTopic topic = new() { Name = new string('t', 1000) };
        _respond = context => Task.FromResult<IApiMessage?>(
            new MetadataResponse { Topics = [.. Enumerable.Repeat(topic, 5000).Select(context.Counted)] });
        Receive(Small);

        Assert.Equal((0, true), (_sent, _isClosed));
    }

    [Fact]
    public void ParkedRequest_ConnectionCloses_IsAbandoned()
    {
        TaskCompletionSource<IApiMessage?> parked = new();
        _respond = context =>
        {
            context.OnAbandoned = () => parked.SetResult(null);
            return parked.Task;
        };
        Receive(Small);
        _pipeline.Close();

        Assert.True(parked.Task.IsCompleted);
    }

    [Fact]
    public void FairQueue_TurnsOfDifferentLength_GivesMembersEqualTime()
    {
        ManualTime time = new();
        FairQueue queue = new(time, _threads.Enqueue, maxThreads: 1);
        Dictionary<int, int> usedMs = new() { [1] = 0, [50] = 0 };
        foreach (int turnMs in usedMs.Keys)
        {
            FairQueue.Member? member = null;
            member = new(() =>
            {
                time.Advance(turnMs);
                usedMs[turnMs] += turnMs;
                if (usedMs.Values.Sum() < 10_000)
                {
                    queue.Enqueue(member!);
                }
            });
            queue.Enqueue(member);
        }

        Assert.Single(_threads)();
        Assert.InRange(usedMs[1], 3000, 7000);
    }

    ValueTask<IApiMessage?> IRequestHandler.HandleAsync(RequestContext context, IApiMessage request)
    {
        _started++;
        return new(_respond(context));
    }

    void IResponseSink.Send(OutgoingResponse response)
    {
        _sent++;
        response.Dispose();
    }

    void IResponseSink.Flush() => _flushes++;

    void IResponseSink.CloseConnection() => _isClosed = true;

    private static MetadataRequest MetadataOf(int names, int length = 1) => new()
    {
        Topics = [.. Enumerable.Repeat(new MetadataRequest.MetadataRequestTopic { Name = new('t', length) }, names)],
    };

    private static ProduceRequest ProduceOf(byte[] batch) =>
        new() { TopicData = [new() { Name = "t", PartitionData = [new() { Records = batch }] }] };

    private static byte[] Encode(IApiMessage request)
    {
        using EncodedFrame frame = RequestFrame.Encode(request, Math.Min((short)7, request.HighestVersion), 0, "test");
        return frame.ToArray()[sizeof(int)..];
    }

    private void Receive(IApiMessage request, int times = 1)
    {
        byte[] frame = Encode(request);
        for (int i = 1; i <= times; i++)
        {
            _pipeline.Receive(frame, moreFollow: i < times);
        }
    }

    private void RunThreads()
    {
        while (_threads.TryDequeue(out Action? thread))
        {
            thread();
        }
    }
}
