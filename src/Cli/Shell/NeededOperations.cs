using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli;

/// <summary>The operations that Kafka's requests need. A denial names only the type of the resource.</summary>
internal static class NeededOperations
{
    /// <summary>Returns the operation that a denied request lacks, or null if the tool never sends it.</summary>
    public static AclOperation? Of(ClientOptions client, IApiMessage request, AclResourceType denied)
    {
        // The lookups of a producer or consumer need only DESCRIBE, which comes with the right that it needs next.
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

    /// <summary>Returns the operation that a command needs after a lookup, or DESCRIBE if the lookup is all. Each
    /// includes DESCRIBE, so that one ACL is enough.</summary>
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
