using KRaftSharp.Client;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Unit.Client.Network;

/// <summary>A request for any broker, whose first bootstrap server hangs.</summary>
public sealed class BrokerRaceTests
{
    [Theory]
    [InlineData("lookup", 2)]
    [InlineData("change", 1)]
    [InlineData("lookup of an own change", 1)]
    public async Task FirstBroker_Hangs_OnlyAHarmlessRequestAlsoGoesToTheNext(string kind, int asked)
    {
        ManualTime time = new();
        List<TaskCompletionSource<BrokerResponse>> calls = [];
        CallbackConnector brokers = new((_, _) =>
        {
            calls.Add(new());
            return calls[^1].Task;
        });
        await using ClusterClient client =
            new(new() { BootstrapServers = "broker:1,broker:2" }, brokers.RuntimeOn(time));
        IApiMessage request = kind == "change" ? new CreateTopicsRequest() : new MetadataRequest();
        BrokerAddress? preferred = kind == "lookup of an own change" ? new("broker", 1) : null;

        Task<BrokerResponse> call = client.SendToAnyAsync(request, VersionRange.All, TimeSpan.FromHours(1), preferred);
        time.Advance(999);
        Assert.Single(calls);
        time.Advance(1);
        await Wait.UntilAsync(() => calls.Count == asked);
        calls[^1].SetResult(new(ResponseStatus.Ok, new MetadataResponse(), 0, null, null));

        Assert.Equal(new BrokerAddress("broker", asked), (await call.WaitAsync(Wait.Timeout)).From);
    }
}
