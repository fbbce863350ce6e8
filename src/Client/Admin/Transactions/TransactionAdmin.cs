using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Admin;

/// <summary>Admin operations on transactions and producer state (KIP-664).</summary>
public sealed class TransactionAdmin
{
    // Any value works: the next producer with this id sets its own transaction timeout.
    private const int FenceTimeoutMs = 1;

    private readonly AdminCalls _calls;

    internal TransactionAdmin(AdminCalls calls) => _calls = calls;

    /// <summary>Lists the transactional ids of all coordinators, sorted by id.</summary>
    /// <exception cref="KafkaException">A request to a broker failed, some ids have no coordinator, or a broker does
    /// not support a filter.</exception>
    public async Task<IReadOnlyList<TransactionListing>> ListAsync(
        TransactionFilter? filter = null, CancellationToken cancellation = default)
    {
        (await CheckCoordinatorsAsync(cancellation).NoContext()).ThrowIfFailed();
        return await ListAvailableAsync(filter, cancellation).NoContext();
    }

    internal Task<Outcome> CheckCoordinatorsAsync(CancellationToken cancellation = default) =>
        Coordinators.CheckAsync(_calls, Coordinators.TransactionsTopic, cancellation);

    /// <summary>Lists only the ids that have a coordinator now.</summary>
    internal async Task<IReadOnlyList<TransactionListing>> ListAvailableAsync(
        TransactionFilter? filter = null, CancellationToken cancellation = default)
    {
        TransactionFilter wanted = filter ?? new TransactionFilter();
        IReadOnlyDictionary<int, Outcome<List<TransactionListing>>> found = await _calls.EachAsync(
            await _calls.BrokerIdsAsync(cancellation).NoContext(),
            new ItemCall<int, List<TransactionListing>, ListTransactionsResponse>(
                new BrokerRoute<int>(_calls.Cluster, id => id),
                _ => new ListTransactionsRequest
                {
                    StateFilters = [.. wanted.States],
                    ProducerIdFilters = [.. wanted.ProducerIds],
                    DurationFilter = (long?)wanted.LongerThan?.TotalMilliseconds ?? -1,
                    TransactionalIdPattern = wanted.IdPattern,
                },
                (response, requested) => [(requested[0], ReadList(response, requested[0]))]),
            cancellation).NoContext();
        return Coordinators.Join(found.Values.Select(result => result.Value), one => one.TransactionalId);
    }

    /// <summary>Describes the current transaction of each transactional id.</summary>
    public Task<IReadOnlyDictionary<string, Outcome<TransactionDescription>>> DescribeAsync(
        IEnumerable<string> ids, CancellationToken cancellation = default) => _calls.EachAsync(
            ids,
            new ItemCall<string, TransactionDescription, DescribeTransactionsResponse>(
                new CoordinatorRoute(_calls.Cluster, CoordinatorKind.Transaction),
                requested => new DescribeTransactionsRequest { TransactionalIds = [.. requested] },
                (response, _) => response.TransactionStates.Select(one => (
                    one.TransactionalId,
                    Outcome.Of(one.ErrorCode, null, new TransactionDescription(
                        one.TransactionalId, one.TransactionState, one.ProducerId, one.ProducerEpoch,
                        one.TransactionTimeoutMs, one.TransactionStartTimeMs,
                        [.. from topic in one.Topics
                            from partition in topic.Partitions
                            select new TopicPartition(topic.Topic, partition)]))))),
            cancellation);

    /// <summary>Returns the active producers of each partition, from its leader.</summary>
    public Task<IReadOnlyDictionary<TopicPartition, Outcome<IReadOnlyList<ProducerDescription>>>>
        DescribeProducersAsync(
        IEnumerable<TopicPartition> partitions, CancellationToken cancellation = default) =>
        ProducersAtAsync(partitions, brokerId: null, cancellation);

    /// <summary>Returns the active producers from the replicas on one broker; for null, from the leaders.</summary>
    internal Task<IReadOnlyDictionary<TopicPartition, Outcome<IReadOnlyList<ProducerDescription>>>> ProducersAtAsync(
        IEnumerable<TopicPartition> partitions, int? brokerId, CancellationToken cancellation = default) =>
        _calls.EachAsync(
            partitions,
            new ItemCall<TopicPartition, IReadOnlyList<ProducerDescription>, DescribeProducersResponse>(
                brokerId is { } id
                    ? new BrokerRoute<TopicPartition>(_calls.Cluster, _ => id)
                    : new LeaderRoute(_calls.Cluster),
                requested => new DescribeProducersRequest
                {
                    Topics = [.. requested.ByTopic().Select(topic => new DescribeProducersRequest.TopicRequest
                    {
                        Name = topic.Topic,
                        PartitionIndexes = [.. topic.Partitions],
                    })],
                },
                (response, _) =>
                    from topic in response.Topics
                    from partition in topic.Partitions
                    select (
                        new TopicPartition(topic.Name, partition.PartitionIndex),
                        Outcome.Of<IReadOnlyList<ProducerDescription>>(
                            partition.ErrorCode, partition.ErrorMessage,
                            [.. partition.ActiveProducers.Select(producer => new ProducerDescription(
                                producer.ProducerId, producer.ProducerEpoch, producer.LastSequence,
                                producer.LastTimestamp, producer.CoordinatorEpoch,
                                producer.CurrentTxnStartOffset))])))
            {
                CanRetry = (error, _) =>
                    AdminCalls.CanRetry(error) && (brokerId is null || error != ErrorCode.NotLeaderOrFollower),
            },
            cancellation);

    /// <summary>Aborts a hanging transaction by writing an abort marker to one partition.</summary>
    /// <remarks>This bypasses the coordinator. Use it only for transactions that no coordinator tracks.</remarks>
    /// <exception cref="KafkaException">The partition has a newer producer or coordinator epoch.</exception>
    public Task AbortAsync(AbortSpec spec, CancellationToken cancellation = default) => _calls.EachAsync(
        [spec.Partition],
        new ItemCall<TopicPartition, bool, WriteTxnMarkersResponse>(
            new LeaderRoute(_calls.Cluster),
            _ => spec.ToRequest(),
            (response, _) =>
                from marker in response.Markers
                from topic in marker.Topics
                from partition in topic.Partitions
                select (
                    new TopicPartition(topic.Name, partition.PartitionIndex), Items.Done(partition.ErrorCode))),
        cancellation).SingleValueAsync();

    /// <summary>Fences the producers of the given transactional ids and aborts their open transactions.</summary>
    public async Task<IReadOnlyDictionary<string, Outcome<FencedProducer>>> FenceAsync(
        IEnumerable<string> ids, CancellationToken cancellation = default)
    {
        // A request takes one id, so the calls run concurrently.
        IReadOnlyDictionary<string, Outcome<FencedProducer>>[] parts = await Task.WhenAll(
            ids.Distinct(StringComparer.Ordinal).Select(id => _calls.EachAsync(
                [id],
                new ItemCall<string, FencedProducer, InitProducerIdResponse>(
                    new CoordinatorRoute(_calls.Cluster, CoordinatorKind.Transaction),
                    _ => new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = FenceTimeoutMs },
                    (response, _) => [(id, Outcome.Of(
                        response.ErrorCode, null, new FencedProducer(response.ProducerId, response.ProducerEpoch)))]),
                cancellation))).NoContext();
        return parts.SelectMany(part => part).ToDictionary();
    }

    private static Outcome<List<TransactionListing>> ReadList(ListTransactionsResponse response, int brokerId) =>
        response.UnknownStateFilters.Count > 0
            ? Outcome.Failed<List<TransactionListing>>(
                ErrorCode.InvalidRequest,
                $"there is no transaction state '{string.Join("', '", response.UnknownStateFilters)}'")
            : Outcome.Of(response.ErrorCode, null, (List<TransactionListing>)[.. response.TransactionStates.Select(
                one => new TransactionListing(
                    one.TransactionalId, one.ProducerId, one.TransactionState, brokerId))]);
}
