using System.Globalization;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Records;

/// <summary>Tells the user of <c>produce</c> that the topic was created or could not be, or will not keep a record.
/// </summary>
internal sealed class ProducedTopic(ToolContext context, ProducerOptions options, string name)
{
    private const long DefaultRetentionMs = 7 * TimeSpan.MillisecondsPerDay;

    // Unix seconds of this century are a day in early 1970 if they are read as milliseconds.
    private const long MaxSeconds = 4_102_444_800;

    private bool _isMissing;
    private bool _hasWarnedOfAge;
    private Task<long?>? _retentionMs;

    /// <summary>Lets the broker create the topic if it is missing. A mistyped name would otherwise pass unnoticed.
    /// </summary>
    public async Task PrepareAsync(KafkaProducer producer, CancellationToken cancellation)
    {
        await using KafkaAdmin admin = context.SideAdmin(options.MaxBlock);
        Outcome found = (await admin.Topics.DescribeAsync([name], cancellation))[name];
        if (found.Error is ErrorCode.NetworkException or ErrorCode.RequestTimedOut)
        {
            found.ThrowIfFailed(); // the producer would wait as long again
        }

        _isMissing = found.Error == ErrorCode.UnknownTopicOrPartition;
        if (_isMissing)
        {
            string? similar = Hints.Suggest(
                name, (await admin.Topics.ListAsync(cancellation: cancellation)).Select(topic => topic.Name));
            await producer.TopicAsync(name, cancellation);
            _isMissing = false;
            context.Warn($"created topic {name}" + (similar is null ? "" : $"; {similar}"));
        }
    }

    /// <summary>Warns of the first record that is older than the topic's retention.</summary>
    public async ValueTask CheckAgeAsync(long timestampMs, CancellationToken cancellation)
    {
        if (_hasWarnedOfAge || timestampMs < 0)
        {
            return;
        }

        long? retentionMs = await (_retentionMs ??= ReadRetentionAsync(cancellation));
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

    /// <summary>Names the missing right where the brokers' error points to another.</summary>
    public void NoteDenial(KafkaException error)
    {
        if (error.Code == ErrorCode.TopicAuthorizationFailed && _isMissing)
        {
            context.Warn($"topic '{name}' does not exist");
            context.Cluster.Rights.Note(error.Code, AclOperation.Create, AclResourceType.Topic, name);
        }
    }

    /// <summary>Returns the age of a producer's timestamp at which its record expires; null if it is unknown.</summary>
    private async Task<long?> ReadRetentionAsync(CancellationToken cancellation)
    {
        await using KafkaAdmin admin = context.SideAdmin(context.DetailTimeout);
        ConfigResource topic = ConfigResource.Topic(name);
        var found = (await admin.Configs.DescribeAsync([topic], new ConfigDetail(), cancellation))[topic];
        if (!found.IsOk || !long.TryParse(ValueOf("retention.ms"), CultureInfo.InvariantCulture, out long ms))
        {
            return null;
        }

        bool expires = ms >= 0 && ValueOf("message.timestamp.type") != "LogAppendTime"
            && ValueOf("cleanup.policy")?.Contains("delete", StringComparison.Ordinal) == true;
        return expires ? ms : long.MaxValue;

        string? ValueOf(string key) => found.Value.FirstOrDefault(entry => entry.Name == key)?.Value;
    }
}
