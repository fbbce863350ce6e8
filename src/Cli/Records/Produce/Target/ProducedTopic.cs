using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Records.Produce.Target;

/// <summary>The topic that <c>produce</c> writes to.</summary>
internal sealed class ProducedTopic(
    ToolContext context, KafkaAdmin admin, ProducerOptions options, ProduceRequest request, RemoteSchemas schemas,
    CancellationToken cancellation)
{
    // A broker learns of added partitions a moment after the command that adds them has returned.
    private const int PartitionLookups = 5;
    private const int LargestBatch = 512 * 1024;
    private static readonly TimeSpan LookupPause = TimeSpan.FromMilliseconds(300);

    private readonly string _name = request.Topic;

    /// <summary>Null if the topic does not exist yet or may not be described, like the next two.</summary>
    public TopicView? View { get; private set; }

    public RemoteForms? Remote { get; private set; }

    public TopicLimits? Limits { get; private set; }

    public bool IsMissing { get; private set; }

    /// <exception cref="ToolException">The topic is missing, and its name looks like a typo.</exception>
    public async Task FindAsync()
    {
        await LookUpAsync();
        await ReadLimitsAsync();
        if (!IsMissing || request.CreatesTopic)
        {
            return;
        }

        var topics = await admin.Topics.ListAsync(cancellation: cancellation);
        if (SimilarNames.Typos(_name, topics.Select(topic => topic.Name)) is [var meant, ..])
        {
            throw new ToolException(
                $"topic '{_name}' does not exist", $"did you mean '{meant}'? If not, add --create-topic",
                ErrorCode.UnknownTopicOrPartition);
        }
    }

    /// <summary>Lets the broker create the missing topic, and says so.</summary>
    public async Task CreateAsync()
    {
        await using KafkaProducer producer = KafkaProducer.Create(options);
        View = await producer.TopicAsync(_name, cancellation);
        IsMissing = false;
        context.Warn($"created topic {_name}");
        await ReadLimitsAsync();
    }

    /// <summary>Returns the largest batch that fits the topic, and of which each partition can have two in the buffer.
    /// </summary>
    /// <remarks>A producer has at most five requests in flight, and each waits for the broker's flush. So the size of a
    /// batch limits the speed of a long load.</remarks>
    public int BatchSizeForFiles()
    {
        if (View is null || Limits?.MaxBatchBytes is not { } allowed)
        {
            return options.BatchSize;
        }

        long[] limits =
            [LargestBatch, allowed, options.MaxRequestSize, options.BufferMemory / (2 * View.Partitions.Count)];
        return (int)Math.Max(limits.Min(), options.BatchSize);
    }

    /// <summary>Refuses a missing partition, for which the producer would wait until <c>max.block.ms</c>.</summary>
    /// <param name="hasSent">True if earlier records of a pipe are in the topic, which a second run would repeat.
    /// </param>
    public async ValueTask RequirePartitionAsync(int partition, bool hasSent)
    {
        for (int lookups = 0; View is { Partitions.Count: var count } && partition >= count; lookups++)
        {
            if (lookups == PartitionLookups)
            {
                throw new ToolException(
                    $"topic '{_name}' has partitions 0 to {count - 1}, not {partition}",
                    $"place the records by key with {PartitionerOption.Choices}, or add partitions with "
                    + $"'kraftsharp topics alter {_name} --partitions {partition + 1L}'"
                    + (hasSent ? ". A second run repeats the records that were sent: if the topic has no others, first "
                        + $"empty it with 'kraftsharp topics delete-records {_name} --all'" : ""),
                    ErrorCode.UnknownTopicOrPartition);
            }

            await Task.Delay(LookupPause, cancellation);
            await LookUpAsync();
        }
    }

    /// <summary>
    /// Explains a denial for a topic that does not exist. The user then lacks the permission to create it, although the
    /// broker's error would suggest the permission to write.
    /// </summary>
    public void NoteDenial(KafkaException error)
    {
        if (error.Code == ErrorCode.TopicAuthorizationFailed && IsMissing)
        {
            context.Warn($"topic '{_name}' does not exist");
            context.Cluster.Rights.Note(error.Code, AclOperation.Create, AclResourceType.Topic, _name);
        }
    }

    private async Task ReadLimitsAsync()
    {
        if (View is not null)
        {
            Remote = new(context, admin, View, schemas, options.MaxBlock, cancellation);
            Limits = new(await Remote.Configs, options);
        }
    }

    private async Task LookUpAsync()
    {
        Outcome<TopicView> found = (await admin.Topics.DescribeAsync([_name], cancellation))[_name];
        if (found.Error is ErrorCode.NetworkException or ErrorCode.RequestTimedOut)
        {
            found.ThrowIfFailed(); // the producer would wait as long again
        }

        IsMissing = found.Error == ErrorCode.UnknownTopicOrPartition;
        View = found.IsOk ? found.Value : View;
    }
}
