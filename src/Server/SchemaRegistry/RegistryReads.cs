using KRaftSharp.Broker.Node;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Controller.Topics;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Server.SchemaRegistry;

/// <summary>Brings the node's copy of the registry up to date for the validation of records. Thread-safe.</summary>
/// <remarks>A producer registers a schema at one node, and sends its first record to another a millisecond later. So
/// that node may refuse an id only after a read that began after the record arrived. Requests share such reads.
/// </remarks>
internal sealed class RegistryReads(KafkaNode node, LocalRegistry registry, TimeProvider time)
{
    private const long MaxAgeMs = 1000;
    private const short DescribeQuorumVersion = 2;
    private static readonly TimeSpan ControllerWait = TimeSpan.FromSeconds(2);

    private volatile Read _last = new(long.MinValue / 2, Task.FromResult<string?>(null));
    private volatile bool _isAway;

    /// <summary>True if the last read has failed.</summary>
    public bool IsAway => _isAway;

    /// <summary>True if a record must wait for a read of the registry, because this node's copy may lack a deletion or
    /// a newer version. While records keep coming, this method starts reads in the background, so that the copy never
    /// gets that old. If the last read has failed, no record waits.</summary>
    public bool IsOutdatedAt(long nowMs)
    {
        long ageMs = nowMs - _last.StartMs;
        bool isOutdated = ageMs > MaxAgeMs && !_isAway;
        if (ageMs > MaxAgeMs / 2 && !isOutdated)
        {
            _ = ReadAfterAsync(nowMs);
        }

        return isOutdated;
    }

    /// <summary>Loads all that was registered up to a time. Returns the reason if that fails, or null.</summary>
    public Task<string?> ReadAfterAsync(long timeMs) =>
        (_last is var last && last.StartMs > timeMs ? last : _last = new(time.MonotonicMs(), ReadAsync())).Result;

    private async Task<string?> ReadAsync()
    {
        string? failure = node.Image.Topics.TryGet(SchemasTopic.Name, out _) || await CatchUpAsync()
            ? (await registry.Api.RefreshAsync())?.Message
            : "the controller does not confirm that it is missing";
        _isAway = failure is not null;
        return failure;
    }

    /// <summary>Waits for the metadata that the controller has. The first registration creates the registry's topic,
    /// and a node that has not seen that yet would take the registry for empty.</summary>
    private async Task<bool> CatchUpAsync()
    {
        DescribeQuorumRequest request = new()
        {
            Topics = [new() { TopicName = TopicNameRules.ClusterMetadata, Partitions = [new()] }],
        };
        using RpcResult result = await node.ToController.SendAsync(request, DescribeQuorumVersion, ControllerWait);
        if (result.Response is not DescribeQuorumResponse
            {
                Topics: [{ Partitions: [{ ErrorCode: ErrorCode.None } quorum] }],
            }
            || quorum.CurrentVoters.Find(voter => voter.ReplicaId == quorum.LeaderId)?.LogEndOffset is not { } end)
        {
            return false;
        }

        await node.WaitForOffsetAsync(end, ControllerWait);
        await node.Environment.OtherThread;
        return node.Image.Provenance.EndOffset >= end;
    }

    private sealed record Read(long StartMs, Task<string?> Result);
}
