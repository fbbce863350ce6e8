using System.Diagnostics;
using System.Text;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Diagnostics;

/// <summary>
/// Tracing with OpenTelemetry's messaging conventions. Enable it with <c>AddSource(KafkaTracing.Name)</c>. The producer
/// creates a span per send and adds its context to the record headers. Consumers call <see cref="StartProcess"/>.
/// Without a listener, no spans or headers are created.
/// </summary>
public static class KafkaTracing
{
    /// <summary>The name of the activity source, and of the meter.</summary>
    public const string Name = "KRaftSharp.Client";

    internal static string Version { get; } =
        typeof(KafkaTracing).Assembly.GetName().Version?.ToString(3) ?? "0";

    internal static ActivitySource Source { get; } = new(Name, Version);

    /// <summary>Starts the <c>process</c> span of a record, with the send span as its parent and as a link. Dispose it
    /// after processing. Returns null without a listener.</summary>
    /// <param name="record">The record, whose headers may hold <c>traceparent</c>.</param>
    /// <param name="group">The consumer group.</param>
    public static Activity? StartProcess(TopicPartition partition, in RecordView record, string? group = null)
    {
        if (!Source.HasListeners())
        {
            return null;
        }

        return StartProcessSpan(
            new MessagingTelemetry(null, null, group), partition, record.Offset, !record.HasValue, ContextOf(record));
    }

    /// <summary>Returns the attributes that OpenTelemetry specifies for the processing of a topic's records, as for the
    /// metric <c>messaging.process.duration</c>.</summary>
    /// <param name="options">The options of the consumer that reads the topic.</param>
    internal static TagList ProcessTags(ClientOptions options, string? group, string topic) =>
        new MessagingTelemetry(options.TelemetryId, options.ParseBootstrap()[0], group)
            .Tags(MessagingTelemetry.Process, topic);

    /// <summary>Starts one <c>process</c> span for a batch of records. A span can have only one parent, so the span of
    /// several records has no send as its parent, and only links to their sends.</summary>
    internal static Activity? StartBatchSpan(
        MessagingTelemetry telemetry, TopicPartition partition, IReadOnlyList<(string? Parent, string? State)> traces)
    {
        TagList tags = SpanTags(
            telemetry.Tags(MessagingTelemetry.Process, partition.Topic), partition.Partition, isTombstone: false);
        tags.Add("messaging.batch.message_count", traces.Count);
        List<ActivityLink> links = [];
        foreach ((string? parent, string? state) in traces)
        {
            if (ActivityContext.TryParse(parent, state, isRemote: true, out ActivityContext send))
            {
                links.Add(new(send));
            }
        }

        ActivityContext only = traces.Count == 1 && links is [var link] ? link.Context : default;
        return Source.StartActivity($"process {partition.Topic}", ActivityKind.Consumer, only, tags, links);
    }

    internal static Activity? StartProcessSpan(
        MessagingTelemetry telemetry, TopicPartition partition, long offset, bool isTombstone,
        (string? Parent, string? State) trace)
    {
        TagList tags = SpanTags(
            telemetry.Tags(MessagingTelemetry.Process, partition.Topic), partition.Partition, isTombstone);
        tags.Add("messaging.kafka.offset", offset);
        bool hasSender = ActivityContext.TryParse(trace.Parent, trace.State, isRemote: true, out ActivityContext send);
        return Source.StartActivity(
            $"process {partition.Topic}", ActivityKind.Consumer, send, tags, hasSender ? [new(send)] : null);
    }

    /// <summary>Adds the attributes of a record. A span gets them at its creation, so that samplers see them.</summary>
    internal static TagList SpanTags(TagList tags, int? partition, bool isTombstone)
    {
        if (partition is not null)
        {
            tags.Add("messaging.destination.partition.id", $"{partition}");
        }

        if (isTombstone)
        {
            tags.Add("messaging.kafka.message.tombstone", true);
        }

        return tags;
    }

    internal static string ErrorTypeOf(Exception error) =>
        error is KafkaException kafka ? ErrorCodes.KafkaName(kafka.Code) : error.GetType().FullName!;

    internal static void Fail(Activity activity, Exception error)
    {
        activity.SetTag("error.type", ErrorTypeOf(error));
        activity.SetStatus(ActivityStatusCode.Error, error.Message);
    }

    private static (string? Parent, string? State) ContextOf(in RecordView record)
    {
        string? parent = null;
        string? state = null;
        foreach (RecordHeaderView header in record.Headers)
        {
            if (header.Key.SequenceEqual("traceparent"u8))
            {
                parent = Encoding.UTF8.GetString(header.Value);
            }
            else if (header.Key.SequenceEqual("tracestate"u8))
            {
                state = Encoding.UTF8.GetString(header.Value);
            }
        }

        return (parent, state);
    }
}
