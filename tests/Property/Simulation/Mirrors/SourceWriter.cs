using System.Text;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Tests.Property.Simulation.Clients;

namespace KRaftSharp.Tests.Property.Simulation.Mirrors;

/// <summary>Writes to one partition of the source: plain and idempotent batches, two overlapping transactions, and
/// deletions that end inside a batch. It writes its own markers, so the source needs no coordinator.</summary>
internal sealed class SourceWriter(SimClient client, ClusterView view, TopicPartition partition)
{
    /// <summary>Tells its markers from those of a failover.</summary>
    public const int CoordinatorEpoch = 7;

    private const short LastVersionWithoutCoordinator = 11;
    private const int Idempotent = 0;

    private readonly short[] _epochs = new short[3];
    private long _end;
    private int _values;

    public int Acknowledged { get; private set; }

    public long HighestDeletion { get; private set; }

    public int LongestPauseMs { get; set; } = 120;

    public bool IsStopping { get; set; }

    public bool IsDone { get; private set; }

    public static ProduceRequest Produce(TopicPartition partition, RecordBatchBuilder batch) => new()
    {
        TransactionalId = "any",
        Acks = -1,
        TimeoutMs = 1000,
        TopicData =
        [
            new()
            {
                Name = partition.Topic,
                PartitionData = [new() { Index = partition.Partition, Records = batch.Build().ToArray() }],
            },
        ],
    };

    public async Task RunAsync()
    {
        while (!IsStopping)
        {
            await (client.Rng.Below(30) switch
            {
                0 when partition.Topic == MirrorPlan.Plain => DeleteAsync(),
                < 6 => EndAsync(client.Rng.Between(1, 2)),
                _ => ProduceAsync(client.Rng.Between(-1, 2)),
            });
            await client.WaitAsync(5, LongestPauseMs);
        }

        while (!await EndAsync(1) || !await EndAsync(2))
        {
            await client.WaitAsync(50, 200);
        }

        IsDone = true;
    }

    private async Task ProduceAsync(int producer)
    {
        // Each batch has a new epoch, so its sequence is 0 whatever became of the one before.
        using RecordBatchBuilder batch = new(producer < 0 ? null : new RecordBatchOptions
        {
            ProducerId = producer,
            ProducerEpoch = ++_epochs[producer],
            BaseSequence = 0,
            IsTransactional = producer != Idempotent,
        });
        for (int left = client.Rng.Between(1, 4); left > 0; left--)
        {
            batch.Append(
                client.Time.WallClockMs(), Encoding.UTF8.GetBytes($"k{client.Rng.Below(6)}"),
                Encoding.UTF8.GetBytes($"v{_values++}"));
        }

        if (await CallAsync(Produce(partition, batch), LastVersionWithoutCoordinator) is ProduceResponse
            { Responses: [{ PartitionResponses: [{ ErrorCode: ErrorCode.None } result] }] })
        {
            (_end, Acknowledged) = (result.BaseOffset + batch.Count, Acknowledged + 1);
        }
    }

    private async Task<bool> EndAsync(int producer)
    {
        WriteTxnMarkersRequest.WritableTxnMarker marker = new()
        {
            ProducerId = producer,
            ProducerEpoch = ++_epochs[producer],
            TransactionResult = client.Rng.Below(3) > 0,
            CoordinatorEpoch = CoordinatorEpoch,
            Topics = [new() { Name = partition.Topic, PartitionIndexes = [partition.Partition] }],
        };
        return await CallAsync(new WriteTxnMarkersRequest { Markers = [marker] }, 1) is WriteTxnMarkersResponse
        { Markers: [{ Topics: [{ Partitions: [{ ErrorCode: ErrorCode.None }] }] }] };
    }

    private async Task DeleteAsync()
    {
        long offset = Math.Max(0, _end - (client.Rng.Below(3) == 0 ? 0 : client.Rng.Below(60)));
        HighestDeletion = Math.Max(HighestDeletion, offset);
        client.Say($"deletes {partition} below {offset}");
        DeleteRecordsRequest request = new() { TimeoutMs = 500, Topics = [new() { Name = partition.Topic }] };
        request.Topics[0].Partitions.Add(new() { PartitionIndex = partition.Partition, Offset = offset });
        await CallAsync(request, DeleteRecordsRequest.HighestVersion);
    }

    private async Task<IApiMessage?> CallAsync(IApiMessage request, short version)
    {
        await view.RefreshAsync(partition.Topic);
        return view.Leader(partition.Topic, partition.Partition) is >= 0 and int leader
            ? await client.CallAsync(leader, request, version, "client", TimeSpan.FromMilliseconds(1500))
            : null;
    }
}
