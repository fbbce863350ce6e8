using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Diagnostics;

namespace KRaftSharp.Client.Hosting;

/// <summary>Records the duration of a worker's calls, and what becomes of its records.</summary>
internal sealed class WorkerMetrics(ClientOptions options, string? group)
{
    public const string Handled = "handled";
    public const string RetriedInPlace = "retry";
    public const string RetriedLater = "retry_later";
    public const string DeadLetter = "dead_letter";
    public const string Skipped = "skip";
    public const string Abandoned = "abandoned";

    private static readonly Meter Meter = new(KafkaTracing.Name);

    private static readonly Histogram<double> Duration = Meter.CreateHistogram<double>(
        "messaging.process.duration", "s", "Duration of a call to a worker's handler", null,
        new() { HistogramBucketBoundaries = [.005, .01, .025, .05, .075, .1, .25, .5, .75, 1, 2.5, 5, 7.5, 10] });

    private static readonly Counter<long> Outcomes = Meter.CreateCounter<long>(
        "kafka.worker.record.outcome", "{record}", "Records of a worker, by the outcome of their attempt");

    private readonly ConcurrentDictionary<string, KeyValuePair<string, object?>[]> _tags = [];

    public void RecordCall(CallWatch.Entry call, Exception? error = null)
    {
        if (Duration.Enabled)
        {
            TagList tags = TagsOf(call.Record!);
            if (error is not null)
            {
                tags.Add("error.type", error.GetType().FullName);
            }

            Duration.Record(call.Elapsed.TotalSeconds, tags);
        }
    }

    public void Count(string outcome, ConsumerRecord first, int records = 1)
    {
        if (Outcomes.Enabled)
        {
            TagList tags = TagsOf(first);
            tags.Add("outcome", outcome);
            Outcomes.Add(records, tags);
        }
    }

    private TagList TagsOf(ConsumerRecord record) => new(_tags.TryGetValue(record.Topic, out var tags)
        ? tags
        : _tags[record.Topic] = [.. KafkaTracing.ProcessTags(options, group, record.Topic)]);
}
