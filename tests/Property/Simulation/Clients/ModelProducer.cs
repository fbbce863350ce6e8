using System.Text;
using KRaftSharp.History;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Property.Simulation.Clients;

/// <summary>A model producer for one partition. It pipelines a few batches and retries each until it is acknowledged.
/// Idempotent retries keep their sequence.</summary>
internal sealed class ModelProducer(
    SimClient client, ClusterView view, ClientHistory history, PartitionId partition, short acks,
    bool isIdempotent)
{
    private const int MaxInFlight = 4;
    private readonly List<Batch> _unacknowledged = [];
    private long _producerId = -1;
    private short _producerEpoch = -1;
    private int _nextSequence;
    private int _nextNumber;
    private bool _hasBeenAcknowledged;
    private ErrorCode? _lastError;

    /// <summary>True to finish the pending batches and stop.</summary>
    public bool IsDraining { get; set; }

    public bool IsDone { get; private set; }

    public int LongestPauseMs { get; init; } = 60;

    public string State => $"producer {client.Id} of {partition}: {_unacknowledged.Count} batches unacknowledged, "
        + $"id {_producerId}, sequence {_nextSequence}, last answer {_lastError?.ToString() ?? "none"}";

    /// <summary>Called with the last offset of each acknowledged batch.</summary>
    public Action<PartitionId, long>? Acknowledged { get; init; }

    /// <summary>False where acks=1 waits for the leader alone.</summary>
    public bool IsDurable { get; init; } = true;

    private Guarantees Promised =>
        (IsDurable ? Guarantees.Durable : Guarantees.None) | (isIdempotent ? Guarantees.Idempotent : Guarantees.None);

    public async Task RunAsync()
    {
        while (!IsDraining || _unacknowledged.Count > 0 || _nextNumber == 0)
        {
            if (isIdempotent && _producerId < 0 && !await TryInitAsync())
            {
                await client.WaitAsync(20, 200);
                continue;
            }

            if (view.Leader(partition.Topic, partition.Partition) is var leader && leader < 0)
            {
                await view.RefreshAsync(partition.Topic);
                await client.WaitAsync(5, 60);
                continue;
            }

            MakeBatches();
            await SendAllAsync(leader);
            await client.WaitAsync(0, client.Rng.Below(10) == 0 ? 500 : LongestPauseMs);
        }

        IsDone = true;
    }

    private async Task<bool> TryInitAsync()
    {
        var request = new InitProducerIdRequest { TransactionalId = null, TransactionTimeoutMs = 60_000 };
        short version = ApiTable.Get(ApiKey.InitProducerId)!.HighestVersion;
        var response = await client.CallAsync(view.AnyNode(), request, version, "init") as InitProducerIdResponse;
        _lastError = response?.ErrorCode;
        if (response is { ErrorCode: ErrorCode.None })
        {
            _producerId = response.ProducerId;
            _producerEpoch = response.ProducerEpoch;
            return true;
        }

        return false;
    }

    private void MakeBatches()
    {
        // A log accepts any sequence from an unknown producer. Pipeline only after the first acknowledgement, or the
        // second batch could overtake the first.
        int wanted = _hasBeenAcknowledged ? client.Rng.Between(1, MaxInFlight) : 1;
        while ((!IsDraining || _nextNumber == 0) && _unacknowledged.Count < wanted)
        {
            int count = client.Rng.Between(1, 4);
            var records = new List<Sent>(count);
            for (int i = 0; i < count; i++)
            {
                records.Add(history.Operations.Send(
                    $"c{client.Id}", partition, $"c{client.Id}-{_nextNumber++}", Promised));
            }

            _unacknowledged.Add(new Batch(_nextSequence, records));
            _nextSequence += count;
        }
    }

    /// <summary>Sends all unacknowledged batches in order, then awaits the responses.</summary>
    private async Task SendAllAsync(int leader)
    {
        List<Batch> round = [.. _unacknowledged];
        var responses = new List<Task<IApiMessage?>>(round.Count);
        foreach (Batch batch in round)
        {
            ProduceRequest request = Request(batch, out short version);
            responses.Add(client.CallAsync(leader, request, version, $"produce-{partition}"));
        }

        bool hasFailed = false;
        for (int i = 0; i < round.Count; i++)
        {
            hasFailed |= !Conclude(round[i], await responses[i]);
        }

        if (hasFailed)
        {
            await client.WaitAsync(1, 50);
            await view.RefreshAsync(partition.Topic);
        }
    }

    private ProduceRequest Request(Batch batch, out short version)
    {
        var data = new ProduceRequest.TopicProduceData
        {
            PartitionData =
            [
                new ProduceRequest.PartitionProduceData
                {
                    Index = partition.Partition,
                    Records = Encode(batch),
                },
            ],
        };
        var request = new ProduceRequest { Acks = acks, TimeoutMs = 2000, TopicData = [data] };
        version = client.AnyVersion(request, 7);
        if (version >= 13)
        {
            data.TopicId = view.TopicId(partition.Topic)!.Value;
        }
        else
        {
            data.Name = partition.Topic;
        }

        return request;
    }

    private byte[] Encode(Batch batch)
    {
        using var builder = new RecordBatchBuilder(new RecordBatchOptions
        {
            ProducerId = _producerId,
            ProducerEpoch = _producerEpoch,
            BaseSequence = isIdempotent ? batch.BaseSequence : -1,
        });
        foreach (Sent record in batch.Records)
        {
            builder.Append(
                1_767_225_600_000 + client.World.Scheduler.NowMs, null, Encoding.UTF8.GetBytes(record.Value));
        }

        return builder.Build().ToArray();
    }

    private bool Conclude(Batch batch, IApiMessage? response)
    {
        if (response is not ProduceResponse { Responses: [{ PartitionResponses: [var result] }] })
        {
            return false;
        }

        _lastError = result.ErrorCode;
        switch (result.ErrorCode)
        {
            case ErrorCode.None:
                Acknowledge(batch, result.BaseOffset);
                return true;
            case ErrorCode.DuplicateSequenceNumber when isIdempotent:
                Acknowledge(batch, -1);
                return true;
            case ErrorCode.OutOfOrderSequenceNumber when isIdempotent:
                // Expected after a failed batch or from a stale leader. After real data loss the error persists, and
                // the producer never finishes.
                return false;
            case var code when ErrorCodes.IsRetriable(code):
                return false;
            default:
                history.Anomalies.Add($"{State}: {result.ErrorCode} for {batch} at {client.World.Scheduler.NowMs} ms");
                return false;
        }
    }

    private void Acknowledge(Batch batch, long baseOffset)
    {
        _hasBeenAcknowledged = true;
        _unacknowledged.Remove(batch);
        foreach ((int i, Sent record) in batch.Records.Index())
        {
            record.Acknowledge(baseOffset >= 0 ? baseOffset + i : null);
        }

        if (acks == -1 && baseOffset >= 0)
        {
            Acknowledged?.Invoke(partition, baseOffset + batch.Records.Count - 1);
        }
    }

    private sealed record Batch(int BaseSequence, IReadOnlyList<Sent> Records)
    {
        public override string ToString() => $"{Records.Count} records from sequence {BaseSequence}";
    }
}
