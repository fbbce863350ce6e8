using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Mirror.Sources;

/// <summary>The connection to one broker of a source, for one request at a time. It first checks the cluster id, and
/// obeys throttle times (KIP-219). A call that fails returns null and sets <see cref="Error"/>; the owner then drops
/// the channel, because another cluster may be at the address next.</summary>
internal sealed class SourceChannel(
    IMirrorSource source, MirrorDefinition mirror, PeerEndpoint target, TimeProvider time) : IDisposable
{
    private const short FirstFetchWithLogStart = 5;
    private const short MaxFetchVersion = 17;
    private const short MaxListOffsetsVersion = 9;
    private const int Consumer = -1;
    private const int MaxThrottleMs = 300_000;
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan FetchTimeout = TimeSpan.FromSeconds(30);

    private readonly IRpcChannel _channel = source.Open(target, "mirror");
    private bool _hasEpochLookup;

    public PeerEndpoint Target => target;

    public SourceError? Error { get; private set; }

    /// <summary>The highest version of Fetch that both sides have; 0 before <see cref="ConnectAsync"/>.</summary>
    public short FetchVersion { get; private set; }

    /// <summary>The monotonic time of the last response plus its throttle time.</summary>
    public long FreeAtMs { get; private set; } = long.MinValue;

    private string Address => $"{HostText.Bracket(target.Host)}:{target.Port}";

    public async Task<bool> ConnectAsync()
    {
        if (await AskAsync<ApiVersionsResponse>(new ApiVersionsRequest(), maxVersion: 0) is not { } versions)
        {
            return false;
        }

        short fetch = versions.ApiKeys.Find(static api => api.ApiKey == (short)ApiKey.Fetch)?.MaxVersion ?? 0;
        if (fetch < FirstFetchWithLogStart)
        {
            Error = new($"The source at {Address} is too old: a mirror needs Kafka 2.1 or later.", NeedsOperator: true);
            return false;
        }

        FetchVersion = Math.Min(fetch, MaxFetchVersion);
        _hasEpochLookup = versions.ApiKeys.Exists(static api => api.ApiKey == (short)ApiKey.OffsetForLeaderEpoch
            && api.MaxVersion >= OffsetForLeaderEpochRequest.LowestVersion);
        return await DescribeAsync([]) is not null;
    }

    public async Task<MetadataResponse?> DescribeAsync(IEnumerable<string> topics)
    {
        MetadataRequest request = CopyOrigins.Request(topics);
        MetadataResponse? response = await AskAsync<MetadataResponse>(request, MetadataRequest.HighestVersion);
        ClusterIdentity expected = ClusterIdentity.SourceOf(mirror);
        Error = response switch
        {
            null => Error,
            { ErrorCode: not ErrorCode.None } or { Brokers: [] } => new($"The source at {Address} is not ready."),
            _ when ClusterIdentity.Of(response).DiffersFrom(expected) => new(
                $"The address {Address} now leads to the cluster with the id {ClusterIdentity.Of(response)}, and the "
                + $"source has the cluster id {expected}. Correct the address, or run a failover.",
                NeedsOperator: true),
            _ => null,
        };
        return Error is null ? response : null;
    }

    /// <summary>The caller disposes the result.</summary>
    public Task<RpcResult?> FetchAsync(FetchRequest request, short version) =>
        SendAsync(request, version, FetchTimeout);

    /// <param name="timestamp">The constant for the log start or for the high watermark.</param>
    public async Task<Dictionary<TopicPartition, ListOffsetsResponse.ListOffsetsPartitionResponse>?> ListOffsetsAsync(
        IEnumerable<SourcePartition> partitions, long timestamp, bool onlyCommitted = false)
    {
        ListOffsetsRequest request = new() { ReplicaId = Consumer, IsolationLevel = (sbyte)(onlyCommitted ? 1 : 0) };
        foreach (var topic in partitions.GroupBy(one => one.Topic, one => new ListOffsetsRequest.ListOffsetsPartition
        {
            PartitionIndex = one.Index,
            CurrentLeaderEpoch = one.LeaderEpoch,
            Timestamp = timestamp,
        }))
        {
            request.Topics.Add(new() { Name = topic.Key, Partitions = [.. topic] });
        }

        var response = await AskAsync<ListOffsetsResponse>(request, MaxListOffsetsVersion);
        Dictionary<TopicPartition, ListOffsetsResponse.ListOffsetsPartitionResponse> found = [];
        response?.Topics.ForEach(topic =>
            topic.Partitions.ForEach(one => found[new TopicPartition(topic.Name, one.PartitionIndex)] = one));
        return response is null ? null : found;
    }

    /// <summary>Asks where the copied epochs end (KIP-320). The result is empty if the broker cannot tell.</summary>
    public async Task<Dictionary<TopicPartition, OffsetForLeaderEpochResponse.EpochEndOffset>?> FindEpochEndsAsync(
        IEnumerable<SourcePartition> partitions)
    {
        OffsetForLeaderEpochRequest request = new() { ReplicaId = Consumer };
        foreach (var topic in partitions.Where(static one => one.CopiedEpoch >= 0).GroupBy(
            one => one.Topic, one => new OffsetForLeaderEpochRequest.OffsetForLeaderPartition
            {
                Partition = one.Index,
                CurrentLeaderEpoch = one.LeaderEpoch,
                LeaderEpoch = one.CopiedEpoch,
            }))
        {
            request.Topics.Add(new() { Topic = topic.Key, Partitions = [.. topic] });
        }

        if (!_hasEpochLookup || request.Topics.Count == 0)
        {
            return [];
        }

        var response =
            await AskAsync<OffsetForLeaderEpochResponse>(request, OffsetForLeaderEpochRequest.HighestVersion);
        Dictionary<TopicPartition, OffsetForLeaderEpochResponse.EpochEndOffset> found = [];
        response?.Topics.ForEach(topic =>
            topic.Partitions.ForEach(one => found[new TopicPartition(topic.Topic, one.Partition)] = one));
        return response is null ? null : found;
    }

    public void Dispose() => _channel.Dispose();

    private async Task<T?> AskAsync<T>(IApiMessage request, short maxVersion)
        where T : class, IApiMessage
    {
        TimeSpan timeout = request is ApiVersionsRequest ? ConnectTimeout : ShortTimeout;
        using RpcResult? result = await SendAsync(request, maxVersion, timeout);
        return (T?)result?.Response;
    }

    private async Task<RpcResult?> SendAsync(IApiMessage request, short maxVersion, TimeSpan timeout)
    {
        if (FreeAtMs > time.MonotonicMs())
        {
            await time.DelayAsync(Math.Max(1, FreeAtMs - time.MonotonicMs()));
        }

        TaskCompletionSource<RpcResult> done = new();
        _channel.Send(request, maxVersion, timeout, done.SetResult);
        RpcResult result = await done.Task;
        if (result.Response is { } response)
        {
            int throttleMs = (response as IThrottledResponse)?.ThrottleTimeMs ?? 0;
            FreeAtMs = time.MonotonicMs() + Math.Clamp(throttleMs, 0, MaxThrottleMs);
            return result;
        }

        result.Dispose();
        string cause = source.ErrorOf(target)?.Replace($"{Address}: ", "") ?? result.Status switch
        {
            RpcStatus.Refused => "the connection was refused",
            RpcStatus.TimedOut => $"it has not responded within {timeout.TotalSeconds} s",
            RpcStatus.UnsupportedVersion => $"it does not support {request.Key}",
            _ => "the connection was closed",
        };
        Error = new($"Cannot reach the source at {Address}: {cause.TrimEnd('.')}.");
        return null;
    }
}
