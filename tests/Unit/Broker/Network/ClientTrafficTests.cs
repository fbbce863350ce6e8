using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.Network;

public sealed class ClientTrafficTests
{
    [Theory]
    [InlineData("", 3)]
    [InlineData("node-rdkafka", 3)]
    [InlineData("node-12", 0)]
    public void Add_RequestsOfAllKinds_CountsThoseThatMoveRecordsForAClient(string clientId, long expected)
    {
        ClientTraffic traffic = new();
        ShareFetchResponse acquired = new()
        {
            Responses = { new() { Partitions = { new() { AcquiredRecords = { new() } } } } },
        };

        traffic.Add(clientId, ApiKey.Metadata, new MetadataResponse());
        traffic.Add(clientId, ApiKey.Fetch, Fetched([]));
        traffic.Add(clientId, ApiKey.ShareFetch, new ShareFetchResponse());
        Assert.Equal(0, traffic.Requests);

        traffic.Add(clientId, ApiKey.Produce, null);
        traffic.Add(clientId, ApiKey.Fetch, Fetched([1]));
        traffic.Add(clientId, ApiKey.ShareFetch, acquired);
        Assert.Equal(expected, traffic.Requests);
    }

    private static FetchResponse Fetched(byte[] records) =>
        new() { Responses = { new() { Partitions = { new() { Records = records } } } } };
}
