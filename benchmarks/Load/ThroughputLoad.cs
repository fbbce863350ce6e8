using System.Text.Json.Nodes;

namespace KRaftSharp.Benchmarks.Load;

/// <summary>Closed-loop loads: each response triggers the next request.</summary>
internal sealed class ThroughputLoad(LoadOptions options)
{
    private readonly LoadTopic _topic = new(options);
    private readonly LoadMeter _meter = new(options);
    private long _batchesLeft;

    public Task<JsonObject> ProduceAsync()
    {
        _batchesLeft = Math.Max(1, options.Megabytes * 1_000_000L / _topic.Batch.Length);
        return _meter.RunAsync([.. from partition in _topic.Create().WaitForLeaders()
                                   group _topic.EncodeProduce(partition.Index) by partition.Address into frames
                                   from first in Enumerable.Range(0, options.Connections)
                                   select (Action)(() => Produce(new(frames.Key), [.. frames], first))]);
    }

    public Task<JsonObject> FetchAsync() =>
        _meter.RunAsync([.. _topic.WaitForLeaders().Select(Action (partition) => () => Fetch(partition))]);

    private void Produce(LoadConnection leader, byte[][] frames, int first)
    {
        using LoadConnection connection = leader;
        Queue<TimeSpan> inFlight = new();
        long sent = first * frames.Length / options.Connections; // the connections begin at different partitions
        while (true)
        {
            while (inFlight.Count < options.InFlight && Interlocked.Decrement(ref _batchesLeft) >= 0)
            {
                inFlight.Enqueue(_meter.Now);
                connection.Send(frames[sent++ % frames.Length]);
            }

            if (!inFlight.TryDequeue(out TimeSpan sentAt))
            {
                return;
            }

            if (options.Acks != 0)
            {
                connection.ReceiveAcknowledgement();
                _meter.Record("ack", _meter.Now - sentAt);
            }

            _meter.Count(_topic.Batch.Length, _topic.RecordsPerBatch);
        }
    }

    private void Fetch(LoadTopic.Partition partition)
    {
        using LoadConnection connection = new(partition.Address);
        for (long offset = 0; offset < partition.End;)
        {
            TimeSpan sentAt = _meter.Now;
            (long next, long bytes, _) = _topic.Fetch(connection, partition.Index, offset);
            _meter.Record("fetch", _meter.Now - sentAt);
            _meter.Count(bytes, next - offset);
            offset = next > offset ? next : partition.End;
        }
    }
}
