using System.Threading.RateLimiting;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Hosting.Sections;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace KRaftSharp.Client.Hosting;

/// <summary>Reads the options of a worker or a queue worker from a configuration section.</summary>
internal static class WorkerSection
{
    private static readonly string[] Names =
    [
        ClientSections.Consumer, nameof(ResilientConsumerOptions.Topics), nameof(ResilientConsumerOptions.RetryDelays),
        nameof(ResilientConsumerOptions.DeadLetterTopic), nameof(ResilientConsumerOptions.MaxConcurrency),
        nameof(ResilientConsumerOptions.MaxPendingRecords), nameof(ResilientConsumerOptions.MaxPendingBytes),
        nameof(ResilientConsumerOptions.DrainTimeout), nameof(ResilientConsumerOptions.MaxBatchSize),
        nameof(ResilientConsumerOptions.MaxBatchWait), nameof(ResilientConsumerOptions.OutageGracePeriod),
        nameof(ResilientConsumerOptions.HandlerTimeout),
    ];

    private static readonly string[] QueueNames =
    [
        ClientSections.ShareConsumer, nameof(QueueWorkerOptions.Topics), nameof(QueueWorkerOptions.MaxConcurrency),
        nameof(QueueWorkerOptions.DrainTimeout), nameof(QueueWorkerOptions.OutageGracePeriod),
        nameof(QueueWorkerOptions.RetryDelays), nameof(QueueWorkerOptions.RetryFor),
        nameof(QueueWorkerOptions.HandlerTimeout),
    ];

    /// <param name="group">The group, unless the section names another.</param>
    /// <param name="topics">The topics, unless the section names others.</param>
    /// <exception cref="KafkaConfigException">A name is unknown, or a value is invalid or missing.</exception>
    public static ResilientConsumerOptions Read(
        IServiceProvider provider, IConfiguration section, string? group, string[] topics)
    {
        CheckNames(section, Names, "a worker");
        ResilientConsumerOptions defaults = new() { Consumer = null!, Topics = topics };
        ResilientConsumerOptions options = new()
        {
            Consumer = ReadClient(provider, section, ClientSections.Consumer, group).ToConsumer(),
            Topics = Value(section, nameof(defaults.Topics), topics, SectionValues.List),
            RetryDelays = Value(section, nameof(defaults.RetryDelays), defaults.RetryDelays, Durations),
            DeadLetterTopic = section[nameof(defaults.DeadLetterTopic)] is { Length: > 0 } topic ? topic : null,
            MaxConcurrency = Value(section, nameof(defaults.MaxConcurrency), defaults.MaxConcurrency, Count),
            MaxBatchSize = Value(section, nameof(defaults.MaxBatchSize), defaults.MaxBatchSize, it => Count(it)),
            MaxBatchWait = Value(section, nameof(defaults.MaxBatchWait), defaults.MaxBatchWait, it => Duration(it)),
            MaxPendingRecords = Value(section, nameof(defaults.MaxPendingRecords), defaults.MaxPendingRecords, Count),
            MaxPendingBytes = Value(
                section, nameof(defaults.MaxPendingBytes), defaults.MaxPendingBytes,
                it => SectionValues.Number(it, 1, long.MaxValue)),
            HandlerTimeout = Value(section, nameof(defaults.HandlerTimeout), defaults.HandlerTimeout, Limit),
            RateLimiter = LimiterOf(provider, group ?? (section as IConfigurationSection)?.Key),
            DrainTimeout = Value(section, nameof(defaults.DrainTimeout), defaults.DrainTimeout, Duration),
            OutageGracePeriod =
                Value(section, nameof(defaults.OutageGracePeriod), defaults.OutageGracePeriod, Duration),
        };
        return options.FindError() is { } error ? throw SectionValues.Error(section, error) : options;
    }

    /// <inheritdoc cref="Read"/>
    public static QueueWorkerOptions ReadQueue(
        IServiceProvider provider, IConfiguration section, string? group, string[] topics)
    {
        CheckNames(section, QueueNames, "a queue worker");
        QueueWorkerOptions defaults = new() { ShareConsumer = null!, Topics = topics };
        QueueWorkerOptions options = new()
        {
            ShareConsumer = ReadClient(provider, section, ClientSections.ShareConsumer, group).ToShareConsumer(),
            Topics = Value(section, nameof(defaults.Topics), topics, SectionValues.List),
            RetryDelays = Value(section, nameof(defaults.RetryDelays), defaults.RetryDelays, Durations),
            RetryFor = Value(section, nameof(defaults.RetryFor), defaults.RetryFor, it => Duration(it)),
            MaxConcurrency = Value(section, nameof(defaults.MaxConcurrency), defaults.MaxConcurrency, Count),
            HandlerTimeout = Value(section, nameof(defaults.HandlerTimeout), defaults.HandlerTimeout, Limit),
            RateLimiter = LimiterOf(provider, group ?? (section as IConfigurationSection)?.Key),
            DrainTimeout = Value(section, nameof(defaults.DrainTimeout), defaults.DrainTimeout, Duration),
            OutageGracePeriod =
                Value(section, nameof(defaults.OutageGracePeriod), defaults.OutageGracePeriod, Duration),
        };
        return options.FindError() is { } error ? throw SectionValues.Error(section, error) : options;
    }

    private static void CheckNames(IConfiguration section, string[] names, string owner)
    {
        if (section.GetChildren().FirstOrDefault(it => !names.Contains(it.Key, StringComparer.OrdinalIgnoreCase))
            is { } unknown)
        {
            throw SectionValues.Error(unknown, $"{owner} has no such option. It has {string.Join(", ", names)}");
        }
    }

    private static ClientSections ReadClient(
        IServiceProvider provider, IConfiguration section, string subsection, string? group) =>
        DefaultCluster.Read(provider, subsection, sections =>
        {
            if (group is not null)
            {
                sections.Set(OptionNames.Group, group, source: null);
            }

            return sections.AddOwn(section.GetSection(subsection));
        });

    private static T Value<T>(IConfiguration section, string name, T missing, Func<IConfigurationSection, T> read) =>
        section.GetSection(name) is var entry && entry.Exists() ? read(entry) : missing;

    private static RateLimiter? LimiterOf(IServiceProvider provider, string? worker) =>
        worker is null ? null : provider.GetKeyedService<RateLimiter>(worker);

    private static TimeSpan? Limit(IConfigurationSection entry) => Duration(entry);

    private static int Count(IConfigurationSection entry) => (int)SectionValues.Number(entry, 1);

    private static TimeSpan Duration(IConfigurationSection entry) => SectionValues.Duration(entry, entry.Value);

    private static IReadOnlyList<TimeSpan> Durations(IConfigurationSection entry) =>
        [.. SectionValues.List(entry).Select(text => SectionValues.Duration(entry, text))];
}
