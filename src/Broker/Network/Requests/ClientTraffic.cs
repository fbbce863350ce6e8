using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>Counts the requests that move records for Kafka clients, to which HTTP gives way. Thread-safe.</summary>
/// <remarks>Nodes produce and fetch for their HTTP callers too, and those must not give way to themselves.</remarks>
internal sealed class ClientTraffic
{
    private const string NodePrefix = "node-";
    private const string NodeMark = "-node";

    private long _requests;

    /// <summary>The software version that a node announces. A user can choose a client id, but not this.</summary>
    public static string NodeVersion { get; } =
        (typeof(ClientTraffic).Assembly.GetName().Version?.ToString(3) ?? "0") + NodeMark;

    public long Requests => Interlocked.Read(ref _requests);

    /// <summary>Returns the client id with which a node sends its requests.</summary>
    public static string IdOf(int nodeId) => $"{NodePrefix}{nodeId}";

    public void Add(string clientId, ApiKey key, IApiMessage? response)
    {
        if (!IsNode(clientId) && (key == ApiKey.Produce || HasRecords(response)))
        {
            Interlocked.Increment(ref _requests);
        }
    }

    public static bool IsNode(string clientId) => clientId.StartsWith(NodePrefix, StringComparison.Ordinal)
        && !clientId.AsSpan(NodePrefix.Length).ContainsAnyExceptInRange('0', '9');

    /// <summary>True if the sender has announced itself as a node, in this request or an earlier one.</summary>
    public static bool HasNodeMark(RequestContext context, IApiMessage request) =>
        (request is ApiVersionsRequest { ClientSoftwareVersion: [_, ..] announced }
            ? announced
            : context.Connection.ClientSoftwareVersion).EndsWith(NodeMark, StringComparison.Ordinal);

    private static bool HasRecords(IApiMessage? response) => response switch
    {
        FetchResponse fetch => fetch.Responses.Exists(
            static topic => topic.Partitions.Exists(static data => data.Records is { IsEmpty: false })),
        ShareFetchResponse fetch => fetch.Responses.Exists(
            static topic => topic.Partitions.Exists(static data => data.AcquiredRecords.Count > 0)),
        _ => false,
    };
}
