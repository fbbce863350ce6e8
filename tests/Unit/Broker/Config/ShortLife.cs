using System.Text;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tests.Unit.Broker.Config;

/// <summary>A few seconds of a compacted topic, a group and a transaction, in which each periodic task runs several
/// times. Nothing in it is old enough to be deleted under the default settings.</summary>
internal sealed class ShortLife(ManualCluster cluster)
{
    public static readonly string[] QuickTasks =
    [
        "log.roll.ms=200", "log.cleanup.policy=compact,delete", "log.cleaner.backoff.ms=200",
        "log.cleaner.min.cleanable.ratio=0", "log.cleaner.dedupe.buffer.size=1100000",
        "log.initial.task.delay.ms=0",
        "log.retention.check.interval.ms=300", "offsets.retention.check.interval.ms=300",
        "producer.id.expiration.check.interval.ms=300",
        "transaction.abort.timed.out.transaction.cleanup.interval.ms=300",
        "transaction.remove.expired.transaction.cleanup.interval.ms=300",
    ];

    private const string Group = "g";
    private const string Transaction = "tx";
    private const int PatienceMs = 3000;
    private const int PauseMs = 100;

    /// <summary>The records and the group offset that the cluster acknowledged, but no longer had after the
    /// run.</summary>
    public List<string> Lost { get; } = [];

    /// <exception cref="RefusedException">A step has failed again and again.</exception>
    public void Run(ConfigResourceType type, string key, string value)
    {
        CreateTopicsRequest.CreatableTopic topic = new() { Name = Orders.Name, NumPartitions = -1 };
        topic.ReplicationFactor = -1;
        topic.Assignments.Add(new() { BrokerIds = [1, 2, 3] });
        Call<CreateTopicsResponse>(
            new CreateTopicsRequest { TimeoutMs = PatienceMs, Topics = [topic] }, 1, one => one.Topics[0].ErrorCode);
        if (type != ConfigResourceType.Broker)
        {
            Set(type, key, value);
        }

        Produce("kept", "1");
        Produce("gone", "1");
        Produce("gone", null);
        int groups = Coordinator(Group, 0);
        Commit(groups);
        Heartbeat(groups, epoch: 0);
        Heartbeat(groups, epoch: -1);
        Transact(meanwhile: () =>
        {
            // Each record begins a new segment, and so lets the cleaner run again.
            for (int round = 0; round < 4; round++)
            {
                cluster.Advance(250);
                Produce("other", $"{round}");
            }
        });
        cluster.Advance(300);
        Lost.AddRange(((string[])["kept=1", "gone=", "open=1"]).Except(Records()));
        OffsetFetchRequest fetch = new() { GroupId = Group, Topics = null };
        if (Call<OffsetFetchResponse>(fetch, groups, one => one.ErrorCode, version: 7).Topics is [])
        {
            Lost.Add("the group's offset");
        }
    }

    private void Set(ConfigResourceType type, string key, string value)
    {
        IncrementalAlterConfigsRequest.AlterConfigsResource resource = new()
        {
            ResourceType = (sbyte)type,
            ResourceName = type == ConfigResourceType.Topic ? Orders.Name : Group,
            Configs = [new() { Name = key, Value = value }],
        };
        Call<IncrementalAlterConfigsResponse>(
            new IncrementalAlterConfigsRequest { Resources = [resource] }, 1, one => one.Responses[0].ErrorCode);
    }

    private void Commit(int coordinator)
    {
        OffsetCommitRequest commit = new() { GroupId = Group, Topics = [new() { Name = Orders.Name }] };
        commit.Topics[0].Partitions.Add(new() { CommittedOffset = 1 });
        Call<OffsetCommitResponse>(commit, coordinator, one => one.Topics[0].Partitions[0].ErrorCode, version: 9);
    }

    private void Heartbeat(int coordinator, int epoch)
    {
        ConsumerGroupHeartbeatRequest request = new()
        {
            GroupId = Group,
            MemberId = "m",
            MemberEpoch = epoch,
            RebalanceTimeoutMs = 60_000,
            SubscribedTopicNames = [Orders.Name],
            TopicPartitions = [],
        };
        Call<ConsumerGroupHeartbeatResponse>(request, coordinator, one => one.ErrorCode);
    }

    private void Transact(Action meanwhile)
    {
        int coordinator = Coordinator(Transaction, 1);
        InitProducerIdRequest init = new() { TransactionalId = Transaction, TransactionTimeoutMs = 60_000 };
        var producer = Call<InitProducerIdResponse>(init, coordinator, one => one.ErrorCode, version: 5);
        meanwhile();
        Produce("open", "1", new()
        {
            ProducerId = producer.ProducerId,
            ProducerEpoch = producer.ProducerEpoch,
            BaseSequence = 0,
            IsTransactional = true,
        });
        cluster.Advance(400);
        EndTxnRequest end = new()
        {
            TransactionalId = Transaction,
            ProducerId = producer.ProducerId,
            ProducerEpoch = producer.ProducerEpoch,
            Committed = true,
        };
        Call<EndTxnResponse>(end, coordinator, one => one.ErrorCode, version: 5);
    }

    private int Coordinator(string key, sbyte type) => Call<FindCoordinatorResponse>(
        new FindCoordinatorRequest { KeyType = type, CoordinatorKeys = [key] }, 1,
        one => one.Coordinators[0].ErrorCode).Coordinators[0].NodeId;

    private void Produce(string key, string? value, RecordBatchOptions? options = null)
    {
        using RecordBatchBuilder builder = new(options);
        builder.Append(
            cluster.Time.GetUtcNow().ToUnixTimeMilliseconds(), Encoding.UTF8.GetBytes(key),
            value is null ? default(ReadOnlyMemory<byte>?) : Encoding.UTF8.GetBytes(value));
        ProduceRequest request = new()
        {
            TransactionalId = options is null ? null : Transaction,
            Acks = Orders.AcksAll,
            TimeoutMs = PatienceMs,
            TopicData = [new() { Name = Orders.Name, PartitionData = [new() { Records = builder.Build().ToArray() }] }],
        };
        Call<ProduceResponse>(request, 1, one => one.Responses[0].PartitionResponses[0].ErrorCode, version: 12);
    }

    private List<string> Records()
    {
        List<string> found = [];
        for (long offset = cluster.Log(1).LogStartOffset; offset < cluster.Log(1).HighWatermark;)
        {
            FetchResponse response = Call<FetchResponse>(
                Orders.From(offset), 1, one => one.Responses[0].Partitions[0].ErrorCode, version: 12);
            ReadOnlyMemory<byte> bytes = response.Responses[0].Partitions[0].Records.GetValueOrDefault();
            offset++;
            foreach (RecordBatchView batch in new RecordBatchEnumerator(bytes.Span))
            {
                using RecordReader records = new(batch);
                while (records.MoveNext())
                {
                    found.Add($"{Encoding.UTF8.GetString(records.Current.Key)}="
                        + Encoding.UTF8.GetString(records.Current.Value));
                }

                offset = batch.NextOffset;
            }
        }

        return found;
    }

    private T Call<T>(IApiMessage request, int node, Func<T, ErrorCode> errorOf, short? version = null)
        where T : class, IApiMessage
    {
        Pending<T> pending = cluster.Connect(node).Send<T>(request, version);
        string outcome = "no response";
        for (int waitedMs = 0; waitedMs < PatienceMs; waitedMs += PauseMs)
        {
            if (pending.Response is { } response && errorOf(response) == ErrorCode.None)
            {
                return response;
            }

            bool hasFailed = pending.Response is not null;
            cluster.Advance(PauseMs);
            if (hasFailed)
            {
                outcome = $"{errorOf(pending.Response!)}";
                pending = cluster.Connect(node).Send<T>(request, version);
            }
        }

        throw new RefusedException($"{request.Key}: {outcome}");
    }

    internal sealed class RefusedException(string message) : Exception(message);
}
