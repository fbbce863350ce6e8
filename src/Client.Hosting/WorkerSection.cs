using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Hosting.Sections;
using Microsoft.Extensions.Configuration;

namespace KRaftSharp.Client.Hosting;

/// <summary>Reads <see cref="ResilientConsumerOptions"/> from a configuration section.</summary>
internal static class WorkerSection
{
    private static readonly string[] Names =
    [
        ClientSections.Consumer, nameof(ResilientConsumerOptions.Topics), nameof(ResilientConsumerOptions.RetryDelays),
        nameof(ResilientConsumerOptions.DeadLetterTopic), nameof(ResilientConsumerOptions.MaxConcurrency),
        nameof(ResilientConsumerOptions.MaxPendingRecords), nameof(ResilientConsumerOptions.MaxPendingBytes),
        nameof(ResilientConsumerOptions.DrainTimeout), nameof(ResilientConsumerOptions.MaxBatchSize),
        nameof(ResilientConsumerOptions.MaxBatchWait), nameof(ResilientConsumerOptions.OutageGracePeriod),
    ];

    /// <param name="group">The group, unless the section names another.</param>
    /// <param name="topics">The topics, unless the section names others.</param>
    /// <exception cref="KafkaConfigException">A name is unknown, or a value is invalid or missing.</exception>
    public static ResilientConsumerOptions Read(
        IServiceProvider provider, IConfiguration section, string? group, string[] topics)
    {
        if (section.GetChildren().FirstOrDefault(it => !Names.Contains(it.Key, StringComparer.OrdinalIgnoreCase))
            is { } unknown)
        {
            throw SectionValues.Error(unknown, $"a worker has no such option. It has {string.Join(", ", Names)}");
        }

        ResilientConsumerOptions defaults = new() { Consumer = new(), Topics = topics };
        ResilientConsumerOptions options = new()
        {
            Consumer = DefaultCluster.Read(provider, ClientSections.Consumer, AddConsumer).ToConsumer(),
            Topics = Value(nameof(defaults.Topics), topics, SectionValues.List),
            RetryDelays = Value(
                nameof(defaults.RetryDelays), defaults.RetryDelays,
                entry => [.. SectionValues.List(entry).Select(text => SectionValues.Duration(entry, text))]),
            DeadLetterTopic = section[nameof(defaults.DeadLetterTopic)] is { Length: > 0 } topic ? topic : null,
            MaxConcurrency = Value(nameof(defaults.MaxConcurrency), defaults.MaxConcurrency, Count),
            MaxBatchSize = Value(nameof(defaults.MaxBatchSize), defaults.MaxBatchSize, entry => Count(entry)),
            MaxBatchWait = Value(
                nameof(defaults.MaxBatchWait), defaults.MaxBatchWait,
                entry => SectionValues.Duration(entry, entry.Value)),
            MaxPendingRecords = Value(nameof(defaults.MaxPendingRecords), defaults.MaxPendingRecords, Count),
            MaxPendingBytes = Value(
                nameof(defaults.MaxPendingBytes), defaults.MaxPendingBytes,
                entry => SectionValues.Number(entry, 1, long.MaxValue)),
            DrainTimeout = Value(
                nameof(defaults.DrainTimeout), defaults.DrainTimeout,
                entry => SectionValues.Duration(entry, entry.Value)),
            OutageGracePeriod = Value(
                nameof(defaults.OutageGracePeriod), defaults.OutageGracePeriod,
                entry => SectionValues.Duration(entry, entry.Value)),
        };
        return options.FindError() is { } error ? throw SectionValues.Error(section, error) : options;

        ClientSections AddConsumer(ClientSections sections)
        {
            if (group is not null)
            {
                sections.Set(OptionNames.Group, group, source: null);
            }

            return sections.AddOwn(section.GetSection(ClientSections.Consumer));
        }

        T Value<T>(string name, T missing, Func<IConfigurationSection, T> read) =>
            section.GetSection(name) is var entry && entry.Exists() ? read(entry) : missing;

        static int Count(IConfigurationSection entry) => (int)SectionValues.Number(entry, 1);
    }
}
