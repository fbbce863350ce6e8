using KRaftSharp.Protocol.Messages;
using static KRaftSharp.Protocol.OwnCodec;

namespace KRaftSharp.Protocol;

/// <summary>The messages that Kafka lacks. Each is a tagged field of one of Kafka's, its carrier. Apache Kafka and
/// older releases ignore the field, and respond without it. See docs/internals/protocol.md for the purposes.</summary>
public static class OwnMessages
{
    public static readonly OwnMessage<int[]> Pulse =
        new(ApiKey.BeginQuorumEpoch, 10_000, OwnRight.ClusterAction, Integers);

    public static readonly OwnMessage<int[]> PulseConnected =
        new(ApiKey.BeginQuorumEpoch, 10_001, OwnRight.ClusterAction, Integers);

    public static readonly OwnMessage<int[]> PulseResponded =
        new(ApiKey.BeginQuorumEpoch, 10_002, OwnRight.ClusterAction, Integers);

    public static readonly OwnMessage<bool?, long?> Clock =
        new(ApiKey.ApiVersions, 10_000, OwnRight.OfCarrier, Flag, Number);

    public static readonly OwnMessage<bool?> Amnesia =
        new(ApiKey.Vote, 10_000, OwnRight.OfCarrier, Flag);

    /// <summary>One message for each Kafka API that can carry an introduction. If a request has the field, its response
    /// has it too.</summary>
    public static readonly IReadOnlyList<OwnMessage<IntroductionData>> Introductions =
    [
        .. from carrier in (ApiKey[])
           [
               ApiKey.Vote, ApiKey.BeginQuorumEpoch, ApiKey.EndQuorumEpoch, ApiKey.Fetch, ApiKey.FetchSnapshot,
               ApiKey.BrokerRegistration,
           ]
           select new OwnMessage<IntroductionData>(carrier, 10_100, OwnRight.OfCarrier, Schema<IntroductionData>()),
    ];

    public static readonly OwnMessage<FileSettingsData> FileSettings =
        new(ApiKey.BrokerHeartbeat, 10_100, OwnRight.OfCarrier, Schema<FileSettingsData>());

    public static readonly OwnMessage<long?> RemovedTo =
        new(ApiKey.Fetch, 10_000, OwnRight.OfCarrier, Number);

    public static readonly OwnMessage<long?> CommittedOffset =
        new(ApiKey.Envelope, 10_000, OwnRight.OfCarrier, Number);

    public static readonly OwnMessage<HandoverData> Handover =
        new(ApiKey.AlterPartition, 10_100, OwnRight.OfCarrier, Schema<HandoverData>());

    public static readonly OwnMessage<bool?> EndOfEligibility =
        new(ApiKey.AlterPartition, 10_101, OwnRight.OfCarrier, Flag);

    public static readonly OwnMessage<DescribeLogDirsResponse> DirReport =
        new(ApiKey.AssignReplicasToDirs, 10_001, OwnRight.ClusterAction, Schema<DescribeLogDirsResponse>(version: 5));

    public static readonly OwnMessage<LogReportsData> LogReports =
        new(ApiKey.AssignReplicasToDirs, 10_100, OwnRight.ClusterAction, Schema<LogReportsData>());

    public static readonly OwnMessage<MirrorChangeData, MirrorChangeResultData> MirrorChange = new(
        ApiKey.AssignReplicasToDirs, 10_200, OwnRight.ClusterAction,
        Schema<MirrorChangeData>(), Schema<MirrorChangeResultData>());

    public static readonly OwnMessage<LogoutData, long?> Logout =
        new(ApiKey.AssignReplicasToDirs, 10_300, OwnRight.ClusterAction, Schema<LogoutData>(), Number);

    public static readonly OwnMessage<WriteCheckData, WriteCheckData> WriteCheck =
        new(ApiKey.WriteTxnMarkers, 10_100, OwnRight.ClusterAction, Schema<WriteCheckData>(), Schema<WriteCheckData>());

    public static readonly OwnMessage<CopyQueryData, CopyReportData> CopyQuery =
        new(ApiKey.WriteTxnMarkers, 10_200, OwnRight.ClusterAction, Schema<CopyQueryData>(), Schema<CopyReportData>());

    public static readonly OwnMessage<CompareData, CompareResultData> Compare = new(
        ApiKey.WriteTxnMarkers, 10_300, OwnRight.ClusterAction, Schema<CompareData>(), Schema<CompareResultData>());

    public static readonly OwnMessage<bool?, CopyOriginData> CopyOrigin =
        new(ApiKey.Metadata, 10_200, OwnRight.OfCarrier, Flag, Schema<CopyOriginData>());

    public static readonly OwnMessage<FoundingData> Founding =
        new(ApiKey.Metadata, 10_201, OwnRight.OfCarrier, Schema<FoundingData>());

    public static readonly OwnMessage<RestoreData, RestoreResultData> Restore =
        new(ApiKey.WriteTxnMarkers, 10_201, OwnRight.Alter, Bulk<RestoreData>(), Schema<RestoreResultData>())
        {
            Denial = static () => Restore!.Response.ToFields(new()
            {
                ErrorCode = ErrorCode.ClusterAuthorizationFailed,
                ErrorMessage = "A restore needs ALTER on the cluster.",
            }),
        };

    public static readonly OwnMessage<byte[], byte[]> Outage =
        new(ApiKey.DescribeCluster, 10_000, OwnRight.OfCarrier, Bytes, Bytes) { Prefix = 1 };

    public static readonly OwnMessage<byte[], byte[]> Health =
        new(ApiKey.DescribeCluster, 10_000, OwnRight.Describe, Bytes, Bytes) { Prefix = 2 };

    public static readonly OwnMessage<byte[], byte[]> NodeSample =
        new(ApiKey.DescribeCluster, 10_000, OwnRight.ClusterAction, Bytes, Bytes) { Prefix = 3 };

    public static readonly OwnMessage<byte[], byte[]> RestartCheck =
        new(ApiKey.DescribeCluster, 10_000, OwnRight.Describe, Bytes, Bytes) { Prefix = 4 };

    public static readonly OwnMessage<byte[], byte[]> StopNotice =
        new(ApiKey.DescribeCluster, 10_000, OwnRight.Alter, Bytes, Bytes) { Prefix = 5 };

    public static readonly OwnMessage<byte[], byte[]> AwaitMetadata =
        new(ApiKey.DescribeCluster, 10_300, OwnRight.ClusterAction, Bytes, Bytes);

    public static readonly OwnMessage<byte[], byte[]> RequestId =
        new(ApiKey.DescribeCluster, 10_301, OwnRight.ClusterAction, Bytes, Bytes);

    public static readonly OwnMessage<byte[], byte[]> MirrorStatus =
        new(ApiKey.DescribeCluster, 10_100, OwnRight.Describe, Bytes, Bytes) { Prefix = 1 };

    public static readonly OwnMessage<byte[], byte[]> MirrorCommand =
        new(ApiKey.DescribeCluster, 10_100, OwnRight.Alter, Bytes, Bytes) { Prefix = 2 };

    public static readonly OwnMessage<byte[], byte[]> MirrorForward =
        new(ApiKey.DescribeCluster, 10_100, OwnRight.ClusterAction, Bytes, Bytes) { Prefix = 3 };

    public static readonly OwnMessage<byte[], byte[]> ClusterActivity =
        new(ApiKey.DescribeCluster, 10_200, OwnRight.OfCarrier, Bytes, Bytes) { Prefix = 1 };

    public static readonly OwnMessage<byte[], byte[]> NodeActivity =
        new(ApiKey.DescribeCluster, 10_200, OwnRight.ClusterAction, Bytes, Bytes) { Prefix = 2 };

    public static readonly OwnMessage<byte[], byte[]> ValidationTrial =
        new(ApiKey.DescribeCluster, 10_200, OwnRight.OfCarrier, Bytes, Bytes) { Prefix = 3 };

    public static readonly OwnMessage<byte[], byte[]> ClusterReport =
        new(ApiKey.DescribeCluster, 10_700, OwnRight.Alter, Bytes, Bytes) { Prefix = 1 };

    public static readonly OwnMessage<byte[], byte[]> NodeReport =
        new(ApiKey.DescribeCluster, 10_700, OwnRight.ClusterAction, Bytes, Bytes) { Prefix = 2 };

    public static readonly OwnMessage<AcceptLossData, AcceptLossResultData> AcceptLoss =
        new(ApiKey.DescribeLogDirs, 10_101, OwnRight.Alter, Schema<AcceptLossData>(), Schema<AcceptLossResultData>());

    public static readonly OwnMessage<string, TierSizes[]> Tiers =
        new(ApiKey.DescribeLogDirs, 10_000, OwnRight.Describe, Text, TierList);

    public static readonly OwnMessage<bool?, string> TierIncarnation =
        new(ApiKey.DescribeLogDirs, 10_150, OwnRight.Alter, Flag, Text);

    public static readonly OwnMessage<long?> StrayBytes =
        new(ApiKey.DescribeLogDirs, 10_001, OwnRight.Describe, Number);

    public static readonly OwnMessage<VerifyData, VerifyResultData> Verify =
        new(ApiKey.DescribeLogDirs, 10_100, OwnRight.Alter, Schema<VerifyData>(), Schema<VerifyResultData>());

    public static readonly OwnMessage<bool?, bool?> WritesDuringMoves =
        new(ApiKey.DescribeLogDirs, 10_102, OwnRight.Describe, Flag, Flag);

    public static readonly OwnMessage<bool?> GrowthConsent =
        new(ApiKey.CreatePartitions, 10_000, OwnRight.OfCarrier, Flag);

    public static readonly OwnMessage<long?> AbortCondition =
        new(ApiKey.InitProducerId, 10_000, OwnRight.OfCarrier, Number);

    public static readonly OwnMessage<OfflinePartitionsData> OfflinePartitions =
        new(ApiKey.ListPartitionReassignments, 10_100, OwnRight.Describe, Schema<OfflinePartitionsData>());

    public static readonly OwnMessage<UserRemovalData> UserRemoval =
        new(ApiKey.AlterUserScramCredentials, 10_100, OwnRight.Alter, Schema<UserRemovalData>());

    public static readonly OwnMessage<UserLoginsData, UserLoginsData> UserLogins = new(
        ApiKey.DescribeUserScramCredentials, 10_100, OwnRight.Alter,
        Schema<UserLoginsData>(), Schema<UserLoginsData>());

    public static readonly OwnMessage<bool?> OffsetReset =
        new(ApiKey.OffsetCommit, 10_000, OwnRight.OfCarrier, Flag);

    public static readonly OwnMessage<bool?> OffsetCopy =
        new(ApiKey.OffsetCommit, 10_001, OwnRight.OfCarrier, Flag);

    public static readonly OwnMessage<bool?, OffsetActivity?> CommitActivity =
        new(ApiKey.OffsetFetch, 10_000, OwnRight.OfCarrier, Flag, Activity);

    public static readonly OwnMessage<bool?> CopiesOnly =
        new(ApiKey.OffsetFetch, 10_002, OwnRight.OfCarrier, Flag);

    public static readonly OwnMessage<long?> ShareWriter =
        new(ApiKey.ReadShareGroupState, 10_000, OwnRight.OfCarrier, Number);

    public static readonly OwnMessage<long?> ShareTruncation =
        new(ApiKey.WriteShareGroupState, 10_000, OwnRight.OfCarrier, Number);

    public static IReadOnlyList<OwnMessage> All { get; } =
    [
        AcceptLoss, TierIncarnation, Founding, StopNotice, WritesDuringMoves, GrowthConsent, AbortCondition,
        ShareWriter, ShareTruncation, ValidationTrial, FileSettings, EndOfEligibility, Logout, AwaitMetadata,
        Pulse, PulseConnected, PulseResponded, Amnesia, CommittedOffset, Handover, DirReport, LogReports, MirrorChange,
        WriteCheck, CopyQuery, Restore, Outage, Health, MirrorStatus, MirrorCommand, MirrorForward, Tiers, StrayBytes,
        OfflinePartitions, UserRemoval, UserLogins, OffsetReset, OffsetCopy, CommitActivity, Clock, Verify, NodeSample,
        CopyOrigin, CopiesOnly, Compare, ClusterActivity, NodeActivity, RemovedTo, RestartCheck, RequestId,
        ClusterReport, NodeReport, .. Introductions,
    ];

    public static OwnMessage[] CarriedBy(ApiKey key) => [.. All.Where(message => message.Carrier == key)];
}
