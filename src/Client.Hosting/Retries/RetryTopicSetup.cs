using System.Globalization;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Client.Hosting;

/// <summary>Creates the retry and dead letter topics of a service.</summary>
internal sealed class RetryTopicSetup(RetryTopics topics, ILogger logger)
{
    private const string MaxMessageBytes = "max.message.bytes";
    private const string MinInSync = "min.insync.replicas";

    // Room for the headers that a copy gains, and for a codec's overhead on data that does not shrink.
    private const int CopyOverheadBytes = 16 * 1024;
    private static readonly TimeSpan RetentionAfterDelay = TimeSpan.FromDays(7);

    private readonly HashSet<string> _createdLater = [];

    /// <summary>The source topics that did not exist when the service started.</summary>
    public IReadOnlySet<string> CreatedLater => _createdLater;

    /// <summary>The least number of partitions of a new retry topic. Otherwise it has as many as its source.</summary>
    public int MinRetryPartitions { get; init; } = 1;

    /// <exception cref="KafkaException">A source topic does not exist, or a topic cannot be created.</exception>
    public async ValueTask CreateMissingAsync(CancellationToken cancellation)
    {
        await using KafkaAdmin admin = CreateAdmin();
        RetryStage[] stages = [.. topics.InUse.Select(topic => topics.Stages[topic])];
        ILookup<string, string> sourcesOf = stages.ToLookup(stage => stage.Next, stage => stage.Source);
        string[] names = [.. topics.Options.Topics.Union(sourcesOf.Select(sources => sources.Key))];
        var found = await admin.Topics.DescribeAsync(names, cancellation);
        _createdLater.UnionWith(
            topics.Options.Topics.Where(source => found[source].Error == ErrorCode.UnknownTopicOrPartition));
        var configs = await admin.Configs.DescribeAsync(
            names.Where(name => found[name].IsOk).Select(name => new ConfigResource(ConfigResourceType.Topic, name)),
            new ConfigDetail { Keys = [MaxMessageBytes, MinInSync] }, cancellation);
        List<NewTopic> missing = [];
        foreach (IGrouping<string, string> sources in sourcesOf.Where(sources => !found[sources.Key].IsOk))
        {
            TopicView[] described = [.. sources.Select(source => Require(source, found[source]))];
            missing.Add(Describe(
                sources.Key, described[0], sources.Max(source => NumberOf(source, MaxMessageBytes)),
                NumberOf(sources.First(), MinInSync)));
        }

        await CreateAsync(admin, missing, cancellation);
        foreach (RetryStage stage in stages)
        {
            if (NumberOf(stage.Next, MaxMessageBytes) is { } own && NumberOf(stage.Source, MaxMessageBytes) is { } max
                && own < max)
            {
                long needed = max + CopyOverheadBytes;
                ServiceLogMessages.LimitTooLow(logger, stage.Next, own, stage.Source, needed);
            }
        }

        long? NumberOf(string topic, string key) =>
            configs.TryGetValue(new(ConfigResourceType.Topic, topic), out var entries) ? Number(entries, key) : null;
    }

    /// <summary>Returns the spare retry topics that exist.</summary>
    /// <exception cref="KafkaException">The cluster does not respond.</exception>
    public async Task<string[]> FindSpareAsync(CancellationToken cancellation)
    {
        await using KafkaAdmin admin = CreateAdmin();
        var found = await admin.Topics.DescribeAsync(topics.Spare, cancellation);
        foreach (Outcome<TopicView> topic in found.Values.Where(it => !IsAbsent(it.Error)))
        {
            topic.ThrowIfFailed();
        }

        return [.. topics.Spare.Where(topic => found[topic].IsOk)];

        static bool IsAbsent(ErrorCode error) =>
            error is ErrorCode.UnknownTopicOrPartition || !ErrorCodes.IsRetriable(error);
    }

    private static TopicView Require(string source, Outcome<TopicView> found) => found.Error switch
    {
        ErrorCode.None => found.Value,
        ErrorCode.UnknownTopicOrPartition =>
            throw new KafkaException(found.Error, $"topic '{source}' does not exist yet"),
        _ => throw new KafkaException(found.Error, $"cannot consume topic '{source}': {found.Text}"),
    };

    /// <returns>Null if the cluster does not show the topic's configs, as without the right to describe them.</returns>
    private static long? Number(Outcome<IReadOnlyList<ConfigEntry>> entries, string key)
    {
        if (!entries.IsOk && !ErrorCodes.IsRetriable(entries.Error))
        {
            return null;
        }

        string? text = entries.Value.FirstOrDefault(entry => entry.Name == key)?.Value;
        return long.TryParse(text, CultureInfo.InvariantCulture, out long number) ? number : null;
    }

    private static async Task CreateAsync(KafkaAdmin admin, List<NewTopic> missing, CancellationToken cancellation)
    {
        if (missing.Count == 0)
        {
            return;
        }

        foreach (var (name, result) in await admin.Topics.CreateAsync(missing, false, cancellation))
        {
            if (!result.IsOk && result.Error != ErrorCode.TopicAlreadyExists)
            {
                // The new topic has the replication factor of its source topic, so that factor is invalid only while
                // brokers are down. The error becomes one that the service retries.
                ErrorCode error =
                    result.Error == ErrorCode.InvalidReplicationFactor ? ErrorCode.BrokerNotAvailable : result.Error;
                throw new KafkaException(error, $"cannot create topic '{name}': {result.Text}");
            }
        }
    }

    // This admin client logs nothing. The service repeats its calls while it waits, and logs the reason once itself.
    private KafkaAdmin CreateAdmin() =>
        KafkaAdmin.Create(topics.Options.Consumer with { Loggers = NullLoggerFactory.Instance });

    private NewTopic Describe(string name, TopicView source, long? maxSourceBytes, long? minInSync)
    {
        // The broker's defaults could compact records, or delete them before they are due. A dead letter is
        // unfinished work too, and stays until someone deletes it.
        Dictionary<string, string> configs = new() { ["cleanup.policy"] = "delete" };
        TimeSpan? retention = topics.Stages.GetValueOrDefault(name)?.Delay + RetentionAfterDelay;
        Set("retention.ms", (long?)retention?.TotalMilliseconds ?? -1);
        Set("retention.bytes", -1);
        Set(MaxMessageBytes, maxSourceBytes is { } max ? Math.Min(max + CopyOverheadBytes, int.MaxValue) : null);
        Set(MinInSync, minInSync);
        return new NewTopic(name)
        {
            Partitions = Math.Max(source.Partitions.Count, topics.IsRetryTopic(name) ? MinRetryPartitions : 1),
            ReplicationFactor = (short)source.Partitions.Min(partition => partition.Replicas.Count),
            Configs = configs,
        };

        void Set(string key, long? value)
        {
            if (value is { } number)
            {
                configs[key] = number.ToString(CultureInfo.InvariantCulture);
            }
        }
    }
}
