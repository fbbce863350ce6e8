using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Listeners;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.Network;

public sealed class LargeRequestTests
{
    [Theory]
    [InlineData(ApiKey.Fetch)]
    [InlineData(ApiKey.ListOffsets)]
    [InlineData(ApiKey.Metadata)]
    public void Decode_FrameThatIsHeavyByItsSizeAlone_IsDecodedAtTheFirstAttempt(ApiKey key)
    {
        NodeListener listener = new ManualCluster().Nodes[1].Listeners[0];
        ConnectionContext connection = new(1, listener.Name, listener.Kind, "127.0.0.1");
        TaggedFields padding = new() { { 99, new byte[LanePolicy.HeavyBytes] } };
        IApiMessage request = key switch
        {
            ApiKey.Fetch => new FetchRequest { UnknownTags = padding },
            ApiKey.ListOffsets => new ListOffsetsRequest { UnknownTags = padding },
            _ => new MetadataRequest { UnknownTags = padding },
        };
        using EncodedFrame encoded = RequestFrame.Encode(request, request.HighestVersion, 1, "test");
        byte[] frame = encoded.ToArray()[sizeof(int)..];

        DecodedRequest decoded = listener.Processor.Decode(connection, frame, LanePolicy.HeavyBytes);

        Assert.Equal(key, decoded.Body?.Key);
        Assert.True(decoded is { Bytes: > LanePolicy.HeavyBytes, ElementBytes: < 1000 });
    }
}
