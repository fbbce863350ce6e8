using System.Text;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Cli.Records.Produce.Target;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Records.Produce.Sending;

/// <summary>Refuses a record that the broker would accept, but that would harm the topic or vanish from it.</summary>
internal sealed class RecordChecks(
    ToolContext context, ProduceRequest request, ProducerOptions options, ProducedTopic topic, ProducedForms forms)
{
    private const long DefaultRetentionMs = 7 * TimeSpan.MillisecondsPerDay;

    // The start of the year 2100 in Unix seconds. A smaller timestamp would be in early 1970 as milliseconds, so the
    // user has probably given seconds.
    private const long MaxSeconds = 4_102_444_800;

    private readonly RecordSizes _sizes = new(options);

    private bool _isHashSettled = request.Partitioner is not null || options.IgnoreKeys
        || context.Properties.ContainsKey("partitioner") || context.Properties.ContainsKey("partitioner.class");

    private bool _isAgeSettled = request.KeepsTimestamps is not null;
    private bool _hasWarnedOfPlacement;
    private bool _hasSent;

    /// <summary>Also checks what the broker would refuse, so that no part of the file is sent.</summary>
    public ValueTask CheckInFileAsync(ProducerRecord record)
    {
        _sizes.Check(record);
        topic.Limits?.Check(record);
        return CheckAsync(record);
    }

    /// <summary>Also creates a missing topic, for the first record that passes.</summary>
    public async ValueTask CheckInPipeAsync(ProducerRecord record)
    {
        if (topic.IsMissing)
        {
            await CheckAsync(record);
            await topic.CreateAsync();
        }

        await CheckAsync(record);
        _hasSent = true;
    }

    private async ValueTask CheckAsync(ProducerRecord record)
    {
        if (record.Partition is { } partition)
        {
            await topic.RequirePartitionAsync(partition, _hasSent);
        }

        if (request.Format is null && topic.Limits is { IsCompacted: true } && await ImitatesTombstoneAsync(record))
        {
            throw new ToolException(
                $"{(record.Value is { IsEmpty: true } ? "an empty value" : "the value null")} would be stored as text, "
                + $"and delete no key of the compacted topic '{request.Topic}'",
                "--key KEY --tombstone deletes a key, and --format string sends the text");
        }

        await forms.CheckAsync(record);
        if (topic.View is not { Partitions.Count: var partitions })
        {
            return;
        }

        if (!_isHashSettled && record is { Partition: null, Key.IsEmpty: false })
        {
            await CheckHashAsync(partitions);
        }

        if (!_hasWarnedOfPlacement && request is { Format: RecordEncoding.Json, Partition: null }
            && record is { Partition: not null, Key.IsEmpty: false })
        {
            CheckPlacement(record.Key.Value, record.Partition.Value, partitions);
        }

        if (!_isAgeSettled && record.TimestampMs is { } timestamp)
        {
            CheckAge(timestamp);
        }
    }

    // A topic whose values are all empty is a set of keys.
    private async ValueTask<bool> ImitatesTombstoneAsync(ProducerRecord record) =>
        record is { Key: not null, Value: { } value }
        && (value.IsEmpty ? await forms.HasValuesAsync() : Ascii.EqualsIgnoreCase(value.Span, "null"u8));

    private async Task CheckHashAsync(int partitions)
    {
        NewestRecords newest = await forms.RequireNewestAsync(
            isKey: true, $"choose with --partition, or with {PartitionerOption.Choices}");
        var placement = KeyPlacement.Of(request.Topic, partitions, topic.Limits is { IsCompacted: true }, newest);
        if (placement.Doubt is { } doubt)
        {
            throw new ToolException(
                $"{doubt}, so a new record would go to another partition than the old ones of its key",
                placement.Hash is { } hash
                    ? $"add --partitioner {hash.Name}; --partitioner {KeyHash.Default.Name} keeps the default"
                    : $"choose with --partition, or with {PartitionerOption.Choices}");
        }

        _isHashSettled = true;
    }

    // A copy keeps its partitions, which is right for a topic whose producers choose them by themselves.
    private void CheckPlacement(ReadOnlyMemory<byte> key, int partition, int partitions)
    {
        _hasWarnedOfPlacement = !KeyHash.All.Any(hash => hash.PartitionOf(key.Span, partitions) == partition);
        if (_hasWarnedOfPlacement)
        {
            context.Warn("warning: the records keep the partition numbers of the input, which do not fit their keys in "
                + $"the {partitions} partitions of topic '{request.Topic}'. New records of a key can go to another "
                + $"partition than its old ones. To place the records by key, use {PartitionerOption.Choices}.");
        }
    }

    private void CheckAge(long timestampMs)
    {
        long? retentionMs = topic.Limits?.RetentionMs;
        if (DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - timestampMs <= (retentionMs ?? DefaultRetentionMs))
        {
            return;
        }

        string fact = $"a record has the timestamp {Cell.Time(timestampMs).Text}"
            + (timestampMs < MaxSeconds ? " (a timestamp is in milliseconds, not in seconds)" : "")
            + $", and retention.ms of topic '{request.Topic}'";
        if (retentionMs is { } ms)
        {
            throw new ToolException(
                $"{fact} is {Amounts.DurationInWords(ms)}, so the next retention check can delete it",
                $"raise the retention with 'kraftsharp topics alter {request.Topic} --config retention.ms=-1', or add "
                + "--timestamps now; --timestamps keep sends the records as they are");
        }

        if (topic.Remote is { AreConfigsLate: true })
        {
            throw new ToolException(
                $"{fact} could not be read in time",
                "--timeout-ms waits longer, and --timestamps keep or --timestamps now writes without this check");
        }

        _isAgeSettled = true;
        context.Warn($"warning: {fact} cannot be read. The next retention check can delete such records");
    }
}
