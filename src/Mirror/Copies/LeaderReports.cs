using KRaftSharp.Broker.Peers;
using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.Copies;

/// <summary>Asks the partition leaders of this cluster how far their copies have come. It is for closed topics: those
/// that only a mirror or a restore may write (<c>CopyWriter</c>). Thread-safe.</summary>
internal sealed class LeaderReports(MirrorServices services)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);

    private readonly BrokerRequests _brokers = new(services.Peers, "mirror-reports", CallTimeout);

    /// <summary>Returns the reports by topic id. A partition whose leader is missing or silent has none.</summary>
    /// <param name="metadataOffset">The end offset that a leader must know to report.</param>
    public async Task<ILookup<Uuid, CopyReportData.Report>> AskAsync(
        CopyQuery kind, IEnumerable<TopicImage> topics, long metadataOffset)
    {
        Dictionary<Uuid, TopicImage> byId = topics.ToDictionary(static topic => topic.Id);
        Dictionary<int, Task<CopyReportData?>> calls = (
            from topic in byId.Values
            from leader in topic.Partitions.Values.Select(static partition => partition.Leader).Distinct()
            group topic by leader).ToDictionary(
                static led => led.Key,
                led => SendAsync(led.Key, kind, [.. led.Select(static topic => topic.Id)], metadataOffset));
        List<CopyReportData.Report> reports = [];
        foreach ((int leader, Task<CopyReportData?> call) in calls)
        {
            reports.AddRange(((await call)?.Partitions ?? []).Where(report =>
                byId.GetValueOrDefault(report.TopicId)?.Partitions.GetValueOrDefault(report.PartitionIndex)?.Leader
                == leader));
        }

        return reports.ToLookup(static report => report.TopicId);
    }

    /// <summary>Waits, for a limited time, until all live brokers know that topics are open. Otherwise a producer
    /// could still get an error that it does not retry.</summary>
    public Task SpreadAsync(long metadataOffset) => Task.WhenAll(
        from broker in services.Image.Cluster.Brokers.Values
        where !broker.IsFenced
        select SendAsync(broker.Id, CopyQuery.Status, [], metadataOffset));

    private Task<CopyReportData?> SendAsync(int broker, CopyQuery kind, List<Uuid> topics, long metadataOffset)
    {
        CopyQueryData query = new() { Kind = (sbyte)kind, MetadataOffset = metadataOffset, TopicIds = topics };
        return _brokers.SendAsync(
            broker, new WriteTxnMarkersRequest { UnknownTags = OwnMessages.CopyQuery.ToFields(query) },
            static (WriteTxnMarkersResponse? response) => OwnMessages.CopyQuery.Response.Read(response?.UnknownTags),
            WriteTxnMarkersRequest.LowestVersion);
    }
}
