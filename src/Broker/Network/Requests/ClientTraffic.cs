using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>Counts the requests in which Kafka clients write or read records. Thread-safe.</summary>
/// <remarks>Heavy work of the admin endpoint, such as a search, pauses while this count rises, so that it does not slow
/// the clients down. A node also produces and fetches for its HTTP callers. Those requests are not counted, or such
/// work would pause for its own traffic.</remarks>
internal sealed class ClientTraffic
{
    private const string NodePrefix = "node-";
    private const string NodeMark = "-node";

    private long _requests;

    /// <summary>The software version that a node announces in ApiVersions. It marks a node's connection more reliably
    /// than the client id, which any user can set in a client's config.</summary>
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

    /// <summary>Returns the release in a software version, with or without the mark of a node, or null.</summary>
    public static Version? ReleaseIn(string softwareVersion) =>
        Version.TryParse(softwareVersion.Replace(NodeMark, "", StringComparison.Ordinal), out Version? release)
            ? release
            : null;

    /// <summary>True if the sender has announced itself as a node, in this request or an earlier one.</summary>
    public static bool HasNodeMark(RequestContext context, IApiMessage? request) =>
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
