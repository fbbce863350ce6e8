using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Client.Network;

public sealed class CallQueueTests
{
    private readonly CallQueue _queue = new(maxDelayMs: 1000);

    [Fact]
    public void Throttle_PendingAndLaterRequests_GetTheirTimeoutAfterIt()
    {
        PendingCall sent = Add(new ProduceRequest(), nowMs: 0);
        _queue.Sent.Enqueue(_queue.Unsent.Dequeue());
        PendingCall unsent = Add(new ProduceRequest(), nowMs: 0);

        _queue.Throttle(500, nowMs: 10);
        PendingCall later = Add(new MetadataRequest(), nowMs: 20);

        Assert.Equal((610L, 610L, 610L), (sent.DeadlineMs, unsent.DeadlineMs, later.DeadlineMs));
        Assert.Equal(510, _queue.NextDueMs(20));
    }

    [Fact]
    public void Throttle_BeyondTheLimit_ExpiresRequestsOfOneApiTogether()
    {
        _queue.Throttle(1020, nowMs: 0);
        PendingCall first = Add(new ProduceRequest(), nowMs: 0);
        PendingCall other = Add(new MetadataRequest(), nowMs: 50);
        PendingCall second = Add(new ProduceRequest(), nowMs: 50);

        Assert.Equal([first, second], _queue.TakeExpired(100));
        Assert.Same(other, Assert.Single(_queue.Unsent));
    }

    [Fact]
    public void SlowSetup_RequestIsAlmostLate_GetsItsWholeTimeoutOnTheNewConnection()
    {
        PendingCall call = Add(new MetadataRequest(), nowMs: 0);

        _queue.RestartTimeouts(nowMs: 99);

        Assert.Equal(199, call.DeadlineMs);
    }

    private PendingCall Add(IApiMessage request, long nowMs)
    {
        PendingCall call = new(request, VersionRange.All, timeoutMs: 100, expectsResponse: true, endsInline: false);
        _queue.Add(call, nowMs);
        return call;
    }
}
