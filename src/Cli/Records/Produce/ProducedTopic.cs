using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Records.Produce;

/// <summary>The topic that <c>produce</c> writes to. Tells the user that it was created or could not be, or that a
/// record does not fit it.</summary>
internal sealed class ProducedTopic(
    ToolContext context, KafkaAdmin admin, ProducerOptions options, string name, RemoteSchemas schemas)
{
    private const long DefaultRetentionMs = 7 * TimeSpan.MillisecondsPerDay;

    // The start of the year 2100 in Unix seconds. A smaller timestamp would be in early 1970 as milliseconds, so the
    // user has probably given seconds.
    private const long MaxSeconds = 4_102_444_800;

    // A broker learns of added partitions a moment after the command that adds them has returned.
    private const int PartitionLookups = 5;
    private static readonly TimeSpan LookupPause = TimeSpan.FromMilliseconds(300);
    private static readonly Crc32Partitioner Crc32 = new();

    private TopicView? _view;
    private Task? _lookup;
    private RemoteForms? _forms;
    private TopicLimits? _limits;
    private bool _isMissing;
    private bool _hasWarnedOfAge;
    private bool _hasWarnedOfPlacement;

    /// <summary>Returns the limits, or null if the topic does not exist yet or may not be described.</summary>
    public async ValueTask<TopicLimits?> LimitsAsync(CancellationToken cancellation) =>
        await FormsAsync(cancellation) is { } forms ? _limits ??= new(await forms.Configs, options) : null;

    /// <summary>Returns null if the topic does not exist yet or may not be described.</summary>
    public async ValueTask<RemoteForms?> FormsAsync(CancellationToken cancellation)
    {
        await (_lookup ??= LookUpAsync(cancellation));
        return _view is null ? null : _forms ??= new(context, admin, _view, schemas, cancellation);
    }

    /// <summary>Lets the broker create the topic if it is missing. A mistyped name would otherwise pass unnoticed.
    /// </summary>
    public async Task PrepareAsync(KafkaProducer producer, CancellationToken cancellation)
    {
        await (_lookup ??= LookUpAsync(cancellation));
        if (_isMissing)
        {
            string? similar = Hints.Suggest(
                name, (await admin.Topics.ListAsync(cancellation: cancellation)).Select(topic => topic.Name));
            _view = await producer.TopicAsync(name, cancellation);
            _isMissing = false;
            context.Warn($"created topic {name}" + (similar is null ? "" : $"; {similar}"));
        }
    }

    /// <summary>Refuses a missing partition, for which the producer would wait until <c>max.block.ms</c>.</summary>
    /// <param name="hasSent">True if earlier records of a pipe are in the topic, which a second run would repeat.
    /// </param>
    public async ValueTask RequirePartitionAsync(int? partition, CancellationToken cancellation, bool hasSent = false)
    {
        for (int lookups = 0; _view is { Partitions.Count: var count } && partition >= count; lookups++)
        {
            if (lookups == PartitionLookups)
            {
                throw new ToolException(
                    $"topic '{name}' has partitions 0 to {count - 1}, not {partition}",
                    $"place the records by key with {PartitionerOption.Choices}, or add partitions with "
                    + $"'kraftsharp topics alter {name} --partitions {partition + 1L}'"
                    + (hasSent ? ". A second run repeats the records that were sent: if the topic has no others, first "
                        + $"empty it with 'kraftsharp topics delete-records {name} --all'" : ""),
                    ErrorCode.UnknownTopicOrPartition);
            }

            await Task.Delay(LookupPause, cancellation);
            await LookUpAsync(cancellation);
        }
    }

    /// <summary>Warns of the first copied record whose partition is not the one that a client would choose for its
    /// key, as after an export from a topic with fewer partitions.</summary>
    public void CheckPlacement(in ProducerRecord record)
    {
        if (!_hasWarnedOfPlacement && _view is { Partitions.Count: var count }
            && record is { Partition: { } partition, Key: { IsEmpty: false } key }
            && partition != Murmur2.PartitionOf(key.Span, count) && partition != Crc32.Choose(record, _view))
        {
            _hasWarnedOfPlacement = true;
            context.Warn("warning: the records keep the partition numbers of the input, which do not fit their keys in "
                + $"the {count} partitions of topic '{name}'. New records of a key can go to another partition than "
                + $"its old ones. To place the records by key, use {PartitionerOption.Choices}.");
        }
    }

    /// <summary>Warns of the first record that is older than the topic's retention.</summary>
    public async ValueTask CheckAgeAsync(long timestampMs, CancellationToken cancellation)
    {
        if (_hasWarnedOfAge || timestampMs < 0)
        {
            return;
        }

        long? retentionMs = (await LimitsAsync(cancellation))?.RetentionMs;
        long ageMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - timestampMs;
        _hasWarnedOfAge = ageMs > (retentionMs ?? DefaultRetentionMs);
        if (_hasWarnedOfAge)
        {
            string limit = retentionMs is { } ms
                ? $"retention.ms of topic '{name}' is {Amounts.DurationInWords(ms)}"
                : $"retention.ms of topic '{name}' cannot be read";
            context.Warn($"warning: a record has the timestamp {Cell.Time(timestampMs).Text}, and {limit}. The next "
                + "retention check can delete such records. "
                + (timestampMs < MaxSeconds
                    ? "A timestamp is in milliseconds, not in seconds."
                    : "To keep them, raise retention.ms, or leave out the timestamps."));
        }
    }

    /// <summary>
    /// Explains a denial for a topic that does not exist. The user then lacks the permission to create it, although the
    /// broker's error would suggest the permission to write.
    /// </summary>
    public void NoteDenial(KafkaException error)
    {
        if (error.Code == ErrorCode.TopicAuthorizationFailed && _isMissing)
        {
            context.Warn($"topic '{name}' does not exist");
            context.Cluster.Rights.Note(error.Code, AclOperation.Create, AclResourceType.Topic, name);
        }
    }

    private async Task LookUpAsync(CancellationToken cancellation)
    {
        Outcome<TopicView> found = (await admin.Topics.DescribeAsync([name], cancellation))[name];
        if (found.Error is ErrorCode.NetworkException or ErrorCode.RequestTimedOut)
        {
            found.ThrowIfFailed(); // the producer would wait as long again
        }

        _isMissing = found.Error == ErrorCode.UnknownTopicOrPartition;
        _view = found.IsOk ? found.Value : _view;
    }
}
