using KRaftSharp.Broker.Node;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Mirror.State;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol.Messages;
using GroupOffsets = System.Collections.Generic.Dictionary<
    KRaftSharp.Client.TopicPartition, KRaftSharp.Client.OffsetAndMetadata>;

namespace KRaftSharp.Mirror.Sync;

/// <summary>Finds the warnings about applications for the plan of a promotion or a failover: groups that may process
/// records again, and transactional producers, whose ids are not copied.</summary>
internal sealed class SwitchedApplications(KafkaNode node, IReadOnlySet<string> topics)
{
    private readonly LocalCluster _local = new(node);

    private readonly (TopicPartition Name, int Leader)[] _partitions =
    [
        .. from topic in node.Image.Topics.ById.Values
           where topics.Contains(topic.Name)
           from partition in topic.Partitions
           select (new TopicPartition(topic.Name, partition.Key), partition.Value.Leader),
    ];

    /// <summary>Returns the warnings for a failover. Each group counts as running, because the source cannot be asked.
    /// An error becomes a warning too.</summary>
    public async Task<List<PlanItem>> AtFailoverAsync()
    {
        try
        {
            List<CopiedGroup> groups = await CopiedGroup.ReadAsync(_local, topics, _ => true);
            var ends = ByTopic(await _local.EndsAsync(_partitions.Select(one => one.Name)));
            return
            [
                .. from one in groups where ExactlyOnce.IsBehind(one.Offsets, ends) select ExactlyOnce.Repeats(one.Id),
                .. await FindTransactionsAsync(),
            ];
        }
        catch (MirrorException error)
        {
            return [PlanItem.Unread("the groups that can process records again", error.Message)];
        }
    }

    /// <param name="groups">The source's groups.</param>
    /// <exception cref="MirrorException">A broker of this cluster does not respond.</exception>
    public async Task<List<PlanItem>> AtPromotionAsync(
        SyncRound round, Dictionary<GroupListing, Outcome<GroupOffsets>> groups)
    {
        Dictionary<string, GroupOffsets> running = groups
            .Where(one => one.Value is { IsOk: true, Value.Count: > 0 } && !ExactlyOnce.IsStopped(one.Key))
            .ToDictionary(one => one.Key.Id, one => one.Value.Value);
        var listed = await round.Source.EndsAsync(
            running.Count > 0 ? _partitions.Select(one => one.Name) : [], round.Cancellation);
        var ends = ByTopic(
            listed.Where(one => one.Value.IsOk).ToDictionary(one => one.Key, one => one.Value.Value));
        var byId = groups.ToLookup(one => one.Key.Id, one => one.Value);
        return
        [
            .. from one in running where ExactlyOnce.IsBehind(one.Value, ends) select ExactlyOnce.Repeats(one.Key),
            .. from share in await CopiedGroup.ReadAsync(_local, topics, one => one.Type == GroupType.Share)
               where byId[share.Id].All(there => there.IsOk && share.Offsets.Keys.Except(there.Value.Keys).Any())
               select PlanItem.LeftOut(
                   PlanKinds.Group, share.Id, "it has start offsets here that the source does not have",
                   "If they were deleted there, delete them here too"),
            .. await FindTransactionsAsync(),
        ];
    }

    // An end that is not known may be after any offset.
    private ILookup<string, KeyValuePair<TopicPartition, long>> ByTopic(Dictionary<TopicPartition, long> ends) =>
        _partitions.Select(one => KeyValuePair.Create(one.Name, ends.GetValueOrDefault(one.Name, long.MaxValue)))
            .ToLookup(end => end.Key.Topic);

    /// <summary>Looks at the producers of the copies (KIP-664): a source hides its transactional ids from a login that
    /// may only read topics.</summary>
    private async Task<PlanItem[]> FindTransactionsAsync()
    {
        DescribeProducersResponse[] responses = await Task.WhenAll(
            from partition in _partitions
            where partition.Leader >= 0
            group partition.Name by partition.Leader into led
            select _local.CallAsync<DescribeProducersResponse>(led.Key, new DescribeProducersRequest
            {
                Topics =
                [
                    .. led.GroupBy(one => one.Topic, one => one.Partition).Select(topic =>
                        new DescribeProducersRequest.TopicRequest { Name = topic.Key, PartitionIndexes = [.. topic] }),
                ],
            }));
        return responses.SelectMany(one => one.Topics).SelectMany(one => one.Partitions)
            .SelectMany(one => one.ActiveProducers)
            .Any(producer => producer.CoordinatorEpoch >= 0 || producer.CurrentTxnStartOffset >= 0)
            ? [ExactlyOnce.NoTransactionalIds]
            : [];
    }
}
