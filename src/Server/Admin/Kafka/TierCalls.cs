using KRaftSharp.Client;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>Asks the leaders of tiered partitions for their sizes.</summary>
internal static class TierCalls
{
    /// <summary>Returns the partitions of a topic, or of all for null, whose sizes the caller may see. Omits those
    /// whose leader does not respond or is Apache Kafka.</summary>
    public static async Task<Dictionary<TopicPartition, TierSizes>> DescribeAsync(
        KafkaGateway kafka, AdminCaller caller, string? topic)
    {
        using IDisposable scope = AdminCaller.AsNode(); // DescribeLogDirs needs a right on the cluster
        TierSizes[][] ofBrokers = await Task.WhenAll(kafka.AliveBrokers.Select(AskAsync));
        return TierReports.Merge(ofBrokers.SelectMany(led => led).Where(one => caller.MaySeeSizeOf(one.Topic)));

        async Task<TierSizes[]> AskAsync(int broker)
        {
            try
            {
                return await kafka.CallAsync<DescribeLogDirsResponse, TierSizes[]>(
                    broker, OwnRequests.Tiers(topic),
                    response => OwnMessages.Tiers.Response.Read(response.UnknownTags) ?? []);
            }
            catch (AdminHttpException)
            {
                return [];
            }
        }
    }
}
