using KRaftSharp.Client.Producer;

namespace KRaftSharp.Cli.Records.Produce;

/// <summary>Passes each record of the input to <paramref name="take"/>, and its warnings to <paramref name="warn"/>.
/// </summary>
internal delegate Task RecordSource(Action<string> warn, Func<ProducerRecord, ValueTask> take);

/// <summary>Checks all records of a file against the topic, before <c>produce</c> sends the first.</summary>
/// <remarks>If the send failed at line 561, the user would correct that line and run the command again, which writes
/// the first 560 records twice.</remarks>
internal sealed class FileCheck(
    ToolContext context, InputRecords records, ProducedTopic topic, CancellationToken cancellation)
{
    private TopicLimits? _limits;
    private int? _highestPartition;
    private bool _hasRecords;

    /// <param name="read">Reads the file from its start in each call.</param>
    public async Task RunAsync(RecordSource read, KafkaProducer producer)
    {
        await read(context.Warn, CheckAsync);
        if (_hasRecords && _limits is null)
        {
            // The topic is missing, so the first pass has checked only the syntax. Now the topic is created, and a
            // second pass checks its limits.
            await topic.PrepareAsync(producer, cancellation);
            await read(static _ => { }, CheckAsync);
        }

        await topic.RequirePartitionAsync(_highestPartition, cancellation);
        if (_limits is { AreKnown: false })
        {
            context.Warn("the file was not checked against the topic's settings, because they could not be read");
        }
    }

    private async ValueTask CheckAsync(ProducerRecord record)
    {
        _hasRecords = true;
        records.CheckSize(record);
        _limits ??= await topic.LimitsAsync(cancellation);
        _limits?.Check(record, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        if (record.Partition > (_highestPartition ?? -1))
        {
            _highestPartition = record.Partition;
        }
    }
}
