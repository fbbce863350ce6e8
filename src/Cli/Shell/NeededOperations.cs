using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli;

/// <summary>
/// The ACL operation that each of Kafka's requests needs. The tool needs this table to name a missing permission,
/// because a broker's error names only the type of the resource.
/// </summary>
internal static class NeededOperations
{
    /// <summary>Returns the operation that a denied request lacks, or null if the tool never sends it.</summary>
    public static AclOperation? Of(ClientOptions client, IApiMessage request, AclResourceType denied)
    {
        // For a producer or consumer, name WRITE or READ even if the denied request was a lookup that needs only
        // DESCRIBE. The client needs that operation next, and it includes DESCRIBE.
        if (client is not AdminOptions)
        {
            return client is ProducerOptions && denied != AclResourceType.Group
                ? AclOperation.Write
                : AclOperation.Read;
        }

        return Array.Exists(
            OwnMessages.CarriedBy(request.Key), own => own.Right == OwnRight.Alter && own.IsIn(request.UnknownTags))
            ? AclOperation.Alter
            : Of(request.Key, denied);
    }

    /// <summary>
    /// Returns the operation to recommend if a command's first lookup was denied: the one that the command needs next,
    /// or DESCRIBE if it only looks. Each of these operations includes DESCRIBE, so one ACL is enough.
    /// </summary>
    /// <param name="command">Such as <c>groups delete</c>.</param>
    public static AclOperation AfterLookup(string command, AclResourceType denied) => (command, denied) switch
    {
        ("groups delete" or "groups delete-offsets", AclResourceType.Group)
            or ("topics delete" or "topics delete-records", AclResourceType.Topic) => AclOperation.Delete,
        ("groups delete-offsets" or "groups reset-offsets" or "groups remove-members" or "consume" or "perf consume"
            or "transactions producers", AclResourceType.Topic or AclResourceType.Group) => AclOperation.Read,
        ("produce" or "perf produce", AclResourceType.Topic)
            or ("transactions fence", AclResourceType.TransactionalId) => AclOperation.Write,
        ("acls remove" or "users delete" or "users remove" or "quorum add-voter" or "quorum remove-voter"
            or "partitions cancel", AclResourceType.Cluster) => AclOperation.Alter,
        _ => AclOperation.Describe,
    };

    private static AclOperation? Of(ApiKey key, AclResourceType denied) => key switch
    {
        ApiKey.Metadata or ApiKey.DescribeTopicPartitions or ApiKey.ListOffsets or ApiKey.OffsetForLeaderEpoch
            or ApiKey.FindCoordinator or ApiKey.DescribeGroups or ApiKey.ConsumerGroupDescribe
            or ApiKey.ShareGroupDescribe or ApiKey.StreamsGroupDescribe or ApiKey.OffsetFetch
            or ApiKey.DescribeShareGroupOffsets or ApiKey.DescribeTransactions or ApiKey.DescribeCluster
            or ApiKey.DescribeAcls or ApiKey.DescribeLogDirs or ApiKey.DescribeQuorum
            or ApiKey.DescribeUserScramCredentials or ApiKey.ListPartitionReassignments => AclOperation.Describe,
        ApiKey.Fetch or ApiKey.OffsetCommit or ApiKey.LeaveGroup or ApiKey.AlterShareGroupOffsets
            or ApiKey.DescribeProducers => AclOperation.Read,
        ApiKey.Produce or ApiKey.InitProducerId => AclOperation.Write,
        ApiKey.CreateTopics => AclOperation.Create,
        ApiKey.DeleteTopics or ApiKey.DeleteRecords or ApiKey.DeleteGroups => AclOperation.Delete,
        ApiKey.OffsetDelete or ApiKey.DeleteShareGroupOffsets =>
            denied == AclResourceType.Group ? AclOperation.Delete : AclOperation.Read,
        ApiKey.CreatePartitions or ApiKey.CreateAcls or ApiKey.DeleteAcls or ApiKey.AlterUserScramCredentials
            or ApiKey.AlterReplicaLogDirs or ApiKey.ElectLeaders or ApiKey.AlterPartitionReassignments
            or ApiKey.UpdateFeatures or ApiKey.AddRaftVoter or ApiKey.RemoveRaftVoter or ApiKey.UnregisterBroker
            or ApiKey.UnregisterController or ApiKey.WriteTxnMarkers => AclOperation.Alter,
        ApiKey.DescribeConfigs or ApiKey.DescribeClientQuotas or ApiKey.ListConfigResources =>
            AclOperation.DescribeConfigs,
        ApiKey.AlterConfigs or ApiKey.IncrementalAlterConfigs or ApiKey.AlterClientQuotas => AclOperation.AlterConfigs,
        _ => null,
    };
}
