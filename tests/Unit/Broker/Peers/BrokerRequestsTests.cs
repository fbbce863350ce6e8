using KRaftSharp.Broker.Peers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Broker.Peers;

public sealed class BrokerRequestsTests
{
    private const string Name = "notes";

    private readonly ManualCluster _cluster = new();
    private readonly BrokerRequests _writes;
    private readonly BrokerRequests _reads;

    public BrokerRequestsTests()
    {
        _writes = new(_cluster.Nodes[0].Peers, "writes", TimeSpan.FromSeconds(30));
        _reads = new(_cluster.Nodes[0].Peers, "reads", TimeSpan.FromSeconds(30));
        Assert.Equal(ErrorCode.None, Create());
        _cluster.AdvanceUntil(() => _cluster.Nodes.TrueForAll(node => node.Image.Topics.ByName.ContainsKey(Name)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void SendAsync_UnlessItStaysInline_ContinuesThroughTheOffload(bool staysInline)
    {
        List<Action> offloaded = [];
        BrokerConnections peers = new(0, "none", null!, () => _cluster.Nodes[0].Image)
        {
            OtherThread = new(offloaded.Add),
            Time = new ManualTime(),
        };
        BrokerRequests requests = new(peers, "test", TimeSpan.FromSeconds(1)) { StaysInline = staysInline };

        Task call = requests.FetchAsync(1, new());

        Assert.Equal(staysInline, call.IsCompleted);
        offloaded.ForEach(work => work());
        Assert.True(call.IsCompletedSuccessfully);
    }

    [Fact]
    public void CreateTopic_ItExists_IsNoError() => Assert.Equal(ErrorCode.None, Create());

    [Fact]
    public void Read_AnAppendOfAnotherPurposeWaitsForReplicas_IsNotDelayed()
    {
        PeerTopic topic = _reads.Topic(Name)!;
        int follower = topic.Image.Partitions[0].Replicas[1];
        _cluster.PauseReplication(follower);
        Task<ErrorCode> append = Start(() => _writes.Topic(Name)!.AppendAsync(0, NewBatch()));

        Assert.Equal((ErrorCode.None, 0), Finish(Start(() => topic.FindOffsetAsync(0, PeerMessages.Latest))));

        Assert.False(append.IsCompleted);
        _cluster.ResumeReplication(follower);
        Assert.Equal(ErrorCode.None, Finish(append));
        RecordBatchEnumerator batches = new(Finish(Start(() => topic.ReadAsync(0, 0, 1000))).Records!.Value.Span);
        Assert.True(batches.MoveNext());
    }

    [Fact]
    public void AtLeader_TheLeaderHasMoved_AppendsAtTheNextOne()
    {
        PeerTopic before = _writes.Topic(Name)!;
        _cluster.Fence(before.Image.Partitions[0].Leader);
        ManualTime time = new();
        Backoff backoff = new(time, firstMs: 10, maxMs: 10) { MaxAttempts = 2 };
        int attempts = 0;

        Task<ErrorCode> append = Start(() => _writes.AtLeaderAsync(
            Name, backoff, current => (++attempts == 1 ? before : current).AppendAsync(0, NewBatch())));
        _cluster.Run(() => time.Advance(10));

        Assert.Equal((ErrorCode.None, 2), (Finish(append), attempts));
    }

    private static byte[] NewBatch()
    {
        using RecordBatchBuilder builder = new();
        builder.Append(1, new byte[1], new byte[1], []);
        return builder.Build().ToArray();
    }

    private ErrorCode Create() => Finish(Start(() => _writes.CreateTopicAsync(1, PeerMessages.NewTopic(Name, 1, 3))));

    private Task<T> Start<T>(Func<Task<T>> call)
    {
        Task<T>? started = null;
        _cluster.Run(() => started = call());
        return started!;
    }

    private T Finish<T>(Task<T> call)
    {
        _cluster.AdvanceUntil(() => call.IsCompleted);
        return call.GetAwaiter().GetResult();
    }
}
