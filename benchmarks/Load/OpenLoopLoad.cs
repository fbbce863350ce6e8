using System.Text.Json.Nodes;

namespace KRaftSharp.Benchmarks.Load;

/// <summary>Sends batches on a fixed schedule, and times each until it is acknowledged and until it is fetched.
/// </summary>
/// <remarks>Latency counts from the time when a batch was due, so a stall counts for every batch that it delays. Batch
/// n goes to partition n modulo the number of partitions; a reader derives n from the offset.</remarks>
internal sealed class OpenLoopLoad(LoadOptions options)
{
    private readonly LoadTopic _topic = new(options);
    private readonly LoadMeter _meter = new(options);
    private readonly TimeSpan _warmup = TimeSpan.FromSeconds(options.WarmupSeconds);
    private LoadTopic.Partition[] _partitions = [];

    private long Batches => (long)options.Rate * (options.WarmupSeconds + options.Seconds) / _topic.RecordsPerBatch;

    public async Task<JsonObject> RunAsync()
    {
        _partitions = _topic.Create().WaitForLeaders();
        byte[][] frames = Array.ConvertAll(_partitions, partition => _topic.EncodeProduce(partition.Index));
        var leaders = _partitions.DistinctBy(partition => partition.Leader).Select(
            partition => (Id: partition.Leader, Connection: new LoadConnection(partition.Address))).ToList();
        Action[] workers =
        [
            .. _partitions.Where(_ => options.HasReaders).Select(Action (partition) => () => Read(partition)),
            .. leaders.Select(Action (leader) => () => Acknowledge(leader.Connection, leader.Id)),
            .. leaders.Select(Action (leader) => () => Send(leader.Connection, leader.Id, frames)),
        ];
        try
        {
            AllocationMeter allocations = await AllocationMeter.StartAsync(options.Admins);
            JsonObject result = await _meter.RunAsync(workers, _warmup);
            await allocations.AddToAsync(result, Batches * _topic.RecordsPerBatch);
            return result;
        }
        finally
        {
            leaders.ForEach(leader => leader.Connection.Dispose());
        }
    }

    private TimeSpan Due(long batch) => TimeSpan.FromSeconds((double)batch * _topic.RecordsPerBatch / options.Rate);

    private IEnumerable<long> BatchesOf(int leader) =>
        Enumerable.InfiniteSequence(0L, 1).TakeWhile(batch => batch < Batches)
            .Where(batch => _partitions[batch % _partitions.Length].Leader == leader);

    private void Send(LoadConnection connection, int leader, byte[][] frames)
    {
        foreach (long batch in BatchesOf(leader))
        {
            _meter.SleepUntil(Due(batch));
            connection.Send(frames[batch % frames.Length]);
        }
    }

    private void Acknowledge(LoadConnection connection, int leader)
    {
        foreach (long batch in options.Acks == 0 ? [] : BatchesOf(leader))
        {
            connection.ReceiveAcknowledgement();
            if (Due(batch) >= _warmup)
            {
                _meter.Record("ack", _meter.Now - Due(batch));
                if (!options.HasReaders)
                {
                    _meter.Count(_topic.Batch.Length, _topic.RecordsPerBatch);
                }
            }
        }
    }

    private void Read(LoadTopic.Partition partition)
    {
        using LoadConnection connection = new(partition.Address);
        long offset = partition.End;
        for (long batch = partition.Index; batch < Batches;)
        {
            long next = _topic.Fetch(connection, partition.Index, offset, waitMs: 500).Next;
            TimeSpan now = _meter.Now;
            if (next == offset && now - Due(batch) > TimeSpan.FromMinutes(1))
            {
                throw new IOException($"offset {offset} of partition {partition.Index} is a minute overdue");
            }

            for (; offset < next; offset += _topic.RecordsPerBatch, batch += _partitions.Length)
            {
                if (Due(batch) >= _warmup)
                {
                    _meter.Record("e2e", now - Due(batch));
                    _meter.Count(_topic.Batch.Length, _topic.RecordsPerBatch);
                }
            }
        }
    }
}
