using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Interop.Answers;

/// <summary>Establishes the preconditions of a replay: loaded coordinators and a known cluster id.</summary>
internal static class ReplayStart
{
    // The fixed id of the recorded cluster.
    private const string RecordedClusterId = "PeerClusterAAAAAAAAAAA";
    private const string ShareKey = "warm:AAAAAAAAAAAAAAAAAAAAZg:0";
    private const string ClientId = "replay";

    private static readonly TimeSpan WaitLimit = TimeSpan.FromSeconds(30);

    /// <summary>Waits for the coordinators of groups, transactions and shares.</summary>
    public static async Task<Identities> WaitAsync(IPEndPoint broker, string user = "")
    {
        using ReplayConnection connection = await OpenAsync(broker, user);
        using CancellationTokenSource limit = new(WaitLimit);
        foreach ((sbyte type, string key) in ((sbyte, string)[])[(0, ClientId), (1, ClientId), (2, ShareKey)])
        {
            FindCoordinatorRequest request = new() { KeyType = type, CoordinatorKeys = [key] };
            while (ReplayFrames.HasTransientError(await CallAsync(connection, request, 6)))
            {
                await Task.Delay(50, limit.Token);
            }
        }

        DescribeClusterRequest describe = new() { EndpointType = 1 };
        string clusterId = (string)(await CallAsync(connection, describe, 2))["clusterId"]!;
        return new Identities().With(
            Identities.Uuid, Uuid.Parse(RecordedClusterId), Uuid.Parse(clusterId))!;
    }

    /// <summary>Waits until the broker has applied all metadata that is committed now.</summary>
    public static async Task CatchUpAsync(ReplayConnection admin)
    {
        DescribeQuorumRequest quorum =
            new() { Topics = [new() { TopicName = "__cluster_metadata", Partitions = [new()] }] };
        ApiVersionsRequest versions = new() { ClientSoftwareName = ClientId, ClientSoftwareVersion = "1" };
        long committed = (long)(await CallAsync(admin, quorum, 0))["topics"]![0]!["partitions"]![0]!["highWatermark"]!;
        await Wait.UntilAsync(
            async () => (long)(await CallAsync(admin, versions, 3))["finalizedFeaturesEpoch"]! >= committed - 1);
    }

    /// <summary>Opens a connection and, unless the user is empty, logs in by PLAIN with USER-secret.</summary>
    public static async Task<ReplayConnection> OpenAsync(IPEndPoint broker, string user)
    {
        ReplayConnection connection = await ReplayConnection.OpenAsync(broker);
        if (user.Length > 0)
        {
            byte[] token = Encoding.UTF8.GetBytes($"\0{user}\0{user}-secret");
            await CallAsync(connection, new SaslHandshakeRequest { Mechanism = "PLAIN" }, 1);
            await CallAsync(connection, new SaslAuthenticateRequest { AuthBytes = token }, 1);
        }

        return connection;
    }

    public static async Task<JsonNode> CallAsync(ReplayConnection connection, IApiMessage request, short version)
    {
        await connection.SendAsync(FrameOf(request, version));
        return ReplayFrames.Decode(FrameOf(request, version), (await connection.ReceiveAsync())!)!;
    }

    private static byte[] FrameOf(IApiMessage request, short version)
    {
        using EncodedFrame encoded = RequestFrame.Encode(request, version, 1, ClientId);
        return encoded.ToArray()[sizeof(int)..];
    }
}
