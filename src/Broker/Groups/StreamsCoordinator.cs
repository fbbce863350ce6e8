using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Groups.Streams;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Groups;

/// <summary>Routes streams requests (KIP-1071) to the shard that owns the group. Any thread.</summary>
internal sealed class StreamsCoordinator(GroupCoordinator coordinator, Func<MetadataImage> image)
{
    private const string StreamsVersion = "streams.version";

    /// <summary>The status for a requested topology description. This broker stores none.</summary>
    private const sbyte DescriptionNotStored = 1;

    /// <summary>True if both the node config and the cluster features enable the streams protocol.</summary>
    public bool IsEnabled =>
        coordinator.Options.Protocols.Contains("streams") && image().Features.LevelOf(StreamsVersion) >= 1;

    public async Task<StreamsHeartbeatResult> HeartbeatAsync(StreamsGroupHeartbeatRequest request, GroupClient client)
    {
        if (!IsEnabled)
        {
            return StreamsHeartbeatResult.Failed(
                ErrorCode.UnsupportedVersion, ErrorCodes.KafkaMessage(ErrorCode.UnsupportedVersion));
        }

        if ((StreamsHeartbeatChecks.CheckTopics(request) ?? StreamsHeartbeatChecks.Check(request)) is { } rejection)
        {
            return StreamsHeartbeatResult.Failed(rejection.Error, rejection.Message);
        }

        CoordinatorResult<StreamsHeartbeatResult> result = await coordinator.RunFor<StreamsHeartbeatResult>(
            client, request.GroupId, (shard, deferred) => shard.Streams.Heartbeat(request, client, deferred));
        return result.Value ?? StreamsHeartbeatResult.Failed(result.Error, null);
    }

    public async Task<StreamsGroupDescribeResponse.DescribedGroup> DescribeAsync(
        string groupId, bool withTopologyDescription)
    {
        if (!IsEnabled || groupId.Length == 0)
        {
            return new StreamsGroupDescribeResponse.DescribedGroup
            {
                GroupId = groupId,
                ErrorCode = IsEnabled ? ErrorCode.InvalidGroupId : ErrorCode.UnsupportedVersion,
            };
        }

        CoordinatorResult<StreamsGroupDescribeResponse.DescribedGroup> result =
            await coordinator.Run<StreamsGroupDescribeResponse.DescribedGroup>(
                groupId, (shard, deferred) => deferred.AfterPendingWrites(shard.Streams.Describe(groupId)));
        if (result.Value is not { } described)
        {
            return new StreamsGroupDescribeResponse.DescribedGroup { GroupId = groupId, ErrorCode = result.Error };
        }

        if (withTopologyDescription && described.ErrorCode == ErrorCode.None)
        {
            described.TopologyDescriptionStatus = DescriptionNotStored;
        }

        return described;
    }
}
