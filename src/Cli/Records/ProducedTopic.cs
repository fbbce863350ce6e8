using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Records;

/// <summary>The topic that <c>produce</c> writes to. Tells the user that it was created or could not be, or that a
/// record does not fit it.</summary>
internal sealed class ProducedTopic(ToolContext context, ProducerOptions options, string name, RemoteSchemas schemas)
{
    private const long DefaultRetentionMs = 7 * TimeSpan.MillisecondsPerDay;

    // The start of the year 2100 in Unix seconds. A smaller timestamp would be in early 1970 as milliseconds, so the
    // user has probably given seconds.
    private const long MaxSeconds = 4_102_444_800;

    // A broker learns of added partitions a moment after the command that adds them has returned.
    private const int PartitionLookups = 5;
    private static readonly TimeSpan LookupPause = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan LastWait = TimeSpan.FromMilliseconds(700);
    private static readonly Crc32Partitioner Crc32 = new();

    private TopicView? _view;
    private Task? _lookup;
    private Task<TopicLimits>? _limits;
    private Task _ofValues = Task.CompletedTask;
    private Task _ofKeys = Task.CompletedTask;
    private Task _ofIds = Task.CompletedTask;
    private bool _hasCheckedIds;
    private bool _isMissing;
    private bool _hasWarnedOfAge;
    private bool _hasWarnedOfPlacement;
    private bool _hasCheckedKeys;
    private bool _hasCheckedValues;

    /// <summary>Returns the limits, or null if the topic does not exist yet or may not be described.</summary>
    public async ValueTask<TopicLimits?> LimitsAsync(CancellationToken cancellation)
    {
        await (_lookup ??= LookUpAsync(cancellation));
        return _view is null ? null : await (_limits ??= ReadLimitsAsync(cancellation));
    }

    /// <summary>Lets the broker create the topic if it is missing. A mistyped name would otherwise pass unnoticed.
    /// </summary>
    public async Task PrepareAsync(KafkaProducer producer, CancellationToken cancellation)
    {
        await (_lookup ??= LookUpAsync(cancellation));
        if (_isMissing)
        {
            await using KafkaAdmin admin = context.SideAdmin(options.MaxBlock);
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

    /// <summary>Warns of the first key and the first value without a schema, if the topic has a subject for them
    /// and is not meant for plain JSON. If it is, warns of the first value with an id. The records do not wait for the
    /// registry's answer.</summary>
    public void CheckSchemas(ProducerRecord record, CancellationToken cancellation)
    {
        if (!_hasCheckedValues && RecordInput.IsPlain(record.Value, record.Headers, isKey: false))
        {
            _hasCheckedValues = true;
            _ofValues = WarnOfPlainAsync(isKey: false, "--format avro, json-schema or protobuf", cancellation);
        }

        if (!_hasCheckedIds && record.Value is not null && !RecordInput.IsPlain(record.Value, null, isKey: false))
        {
            _hasCheckedIds = true;
            _ofIds = WarnOfIdAsync(cancellation);
        }

        if (!_hasCheckedKeys && RecordInput.IsPlain(record.Key, record.Headers, isKey: true))
        {
            _hasCheckedKeys = true;
            _ofKeys = WarnOfPlainAsync(isKey: true, "--key-format schema with --key or --key-separator", cancellation);
        }
    }

    /// <summary>Waits a moment for the warnings of <see cref="CheckSchemas"/>, or as long as the user allows.</summary>
    public async Task EndChecksAsync(CancellationToken cancellation) => await Task.WhenAll(_ofValues, _ofKeys, _ofIds)
        .WaitAsync(context.HasTimeout ? context.DetailTimeout : LastWait, cancellation)
        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>
    /// Suppresses the warning about keys without a schema if one of the tombstones has a key with a schema. The same
    /// key is then stored in several forms, and the tombstone for its plain text is no mistake.
    /// </summary>
    public void NoteTombstones(IEnumerable<ProducerRecord> tombstones) =>
        _hasCheckedKeys |= tombstones.Any(one => !RecordInput.IsPlain(one.Key, one.Headers, isKey: true));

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

    private async Task WarnOfPlainAsync(bool isKey, string option, CancellationToken cancellation)
    {
        // The look-up for the keys follows that for the values, so that both use one connection to the registry.
        await _ofValues;
        if (await schemas.SubjectAsync(name, isKey) is { Exists: true } subject
            && await RecordInput.PlainWarningAsync(
                name, isKey, subject.Name, subject.Type == SchemaType.Json,
                async () => (await LimitsAsync(cancellation))?.Validation) is { } text)
        {
            context.Warn($"warning: {text} To encode it, use {option}.");
        }
    }

    private async Task WarnOfIdAsync(CancellationToken cancellation)
    {
        if (await LimitsAsync(cancellation) is { Validation.AllowsPlainJson: true }
            && await schemas.SubjectAsync(name, isKey: false) is { Type: SchemaType.Json })
        {
            Confirmation.Tell(context, ValidationEffects.OfIdInPlainJson(name));
        }
    }

    private async Task LookUpAsync(CancellationToken cancellation)
    {
        await using KafkaAdmin admin = context.SideAdmin(options.MaxBlock);
        Outcome<TopicView> found = (await admin.Topics.DescribeAsync([name], cancellation))[name];
        if (found.Error is ErrorCode.NetworkException or ErrorCode.RequestTimedOut)
        {
            found.ThrowIfFailed(); // the producer would wait as long again
        }

        _isMissing = found.Error == ErrorCode.UnknownTopicOrPartition;
        _view = found.IsOk ? found.Value : _view;
    }

    private async Task<TopicLimits> ReadLimitsAsync(CancellationToken cancellation)
    {
        await using KafkaAdmin admin = context.SideAdmin(context.DetailTimeout);
        ConfigResource topic = ConfigResource.Topic(name);
        var found = (await admin.Configs.DescribeAsync([topic], new ConfigDetail(), cancellation))[topic];
        return new(found.IsOk ? found.Value.ToDictionary(entry => entry.Name, entry => entry.Value) : [], options);
    }
}
