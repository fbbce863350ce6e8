using KRaftSharp.Broker.Handlers;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.Handlers;

public sealed class NewLeaderDelayTests
{
    [Fact]
    public async Task Metadata_WhileALogIsCreatedSlowly_HoldsOnlyWhoNamesItsTopic()
    {
        (ManualTime time, TaskCompletionSource applied) = (new(), new());
        NewLeaderDelay delay = new(new OneTopic(), nodeId: 1, leads: _ => false, () => applied.Task, time);
        Task listing = delay.HandleAsync(null!, new MetadataRequest { Topics = null }).AsTask();
        Task named = delay.HandleAsync(null!, new MetadataRequest { Topics = [new() { Name = "new" }] }).AsTask();

        time.Advance(100);

        await listing.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
        Assert.False(named.IsCompleted);
        applied.SetResult();
        await named;
    }

    private sealed class OneTopic : IRequestHandler
    {
        public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request) =>
            new(new MetadataResponse { Topics = [new() { Name = "new", Partitions = [new() { LeaderId = 1 }] }] });
    }
}
