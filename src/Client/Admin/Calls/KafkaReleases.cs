using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Admin.Calls;

/// <summary>Names the release of Apache Kafka that added an admin API, for the error when a broker lacks that API.
/// Users know the release of their cluster, and not its API versions.</summary>
internal static class KafkaReleases
{
    /// <summary>Adds the release to the reason why a broker cannot take a request.</summary>
    public static string? Explain(ApiKey key, string? reason) =>
        FirstWith(key) is { } release ? $"{reason?.TrimEnd('.')}; {key} came with Kafka {release}" : reason;

    private static string? FirstWith(ApiKey key) => key switch
    {
        ApiKey.ElectLeaders => "2.2, and unclean elections with 2.4",
        ApiKey.IncrementalAlterConfigs => "2.3",
        ApiKey.AlterPartitionReassignments or ApiKey.ListPartitionReassignments or ApiKey.OffsetDelete => "2.4",
        ApiKey.DescribeClientQuotas or ApiKey.AlterClientQuotas => "2.6",
        ApiKey.DescribeUserScramCredentials or ApiKey.AlterUserScramCredentials or ApiKey.UpdateFeatures => "2.7",
        ApiKey.DescribeCluster or ApiKey.DescribeProducers => "2.8",
        ApiKey.DescribeTransactions or ApiKey.ListTransactions => "3.0",
        ApiKey.DescribeQuorum or ApiKey.UnregisterBroker => "3, and needs KRaft instead of ZooKeeper",
        ApiKey.AddRaftVoter or ApiKey.RemoveRaftVoter => "3.9, and needs KRaft instead of ZooKeeper",
        _ => null,
    };
}
