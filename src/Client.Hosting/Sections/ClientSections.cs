using System.Xml;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Sharing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting.Sections;

/// <summary>Collects the options of one client from configuration sections. A later value replaces an earlier one.
/// </summary>
/// <remarks>The values become Kafka's properties, so that <c>FromProperties</c> validates them. Unlike there, an
/// unknown key is an error.</remarks>
internal sealed partial class ClientSections(ILoggerFactory loggers)
{
    public const string Producer = nameof(Producer);
    public const string Consumer = nameof(Consumer);
    public const string ShareConsumer = nameof(ShareConsumer);
    public const string Admin = nameof(Admin);
    public const string Workers = nameof(Workers);

    private static readonly string[] Subsections = [Producer, Consumer, ShareConsumer, Admin, Workers];

    private readonly Dictionary<string, (string Value, IConfigurationSection? Source, bool IsShared)> _entries = [];
    private string _path = "";

    public bool HasServers => _entries.GetValueOrDefault(OptionNames.Servers).Value is { Length: > 0 };

    /// <summary>Adds the options that a section has for all clients, and then those of a subsection.</summary>
    public ClientSections AddShared(IConfiguration section, string subsection)
    {
        foreach (IConfigurationSection entry in section.GetChildren()
            .Where(entry => !Subsections.Contains(entry.Key, StringComparer.OrdinalIgnoreCase)))
        {
            Add(entry, entry.Key, isShared: true);
        }

        AddOwn(section.GetSection(subsection));
        _path = SectionValues.PathOf(section);
        return this;
    }

    /// <summary>Adds a section that has only the options of this client.</summary>
    public ClientSections AddOwn(IConfigurationSection section)
    {
        foreach (IConfigurationSection entry in section.GetChildren())
        {
            Add(entry, entry.Key, isShared: false);
        }

        _path = section.Path;
        return this;
    }

    public void Set(string key, string value, IConfigurationSection? source) => _entries[key] = (value, source, false);

    public ProducerOptions ToProducer()
    {
        int? level = TakeNumber(OptionNames.CompressionLevel, min: int.MinValue);
        ProducerOptions options = Read(ProducerOptions.FromProperties);

        // In Confluent.Kafka, -1 is the default level of each codec.
        return level is null or -1 ? options : options with { CompressionLevel = level };
    }

    public ConsumerOptions ToConsumer()
    {
        int? prefetch = TakeNumber(OptionNames.PrefetchMaxBytes, min: 1);
        IConfigurationSection? back = Take(OptionNames.OffsetResetDuration);
        if (_entries.TryGetValue(OptionNames.Reset, out var reset) && OptionNames.Letters(reset.Value) == "byduration")
        {
            TimeSpan duration = back is null
                ? throw SectionValues.Error(reset.Source!, "ByDuration needs OffsetResetDuration")
                : SectionValues.Duration(back, back.Value);
            Set(OptionNames.Reset, "by_duration:" + XmlConvert.ToString(duration), back);
        }

        if (!_entries.ContainsKey(OptionNames.Group) && Take("enable.auto.commit") is { } commits)
        {
            SectionValues.Bool(commits); // it is meant for the consumers that add a group to this section
        }

        ConsumerOptions options = Read(ConsumerOptions.FromProperties);
        return options with { PrefetchMaxBytes = prefetch ?? options.PrefetchMaxBytes };
    }

    public ShareConsumerOptions ToShareConsumer() => Read(ShareConsumerOptions.FromProperties);

    public AdminOptions ToAdmin() => Read(AdminOptions.FromProperties);

    [LoggerMessage(15, LogLevel.Warning, "{Path} has no effect: {Reason}")]
    private static partial void LogIgnored(ILogger logger, string path, string reason);

    private void Add(IConfigurationSection entry, string name, bool isShared)
    {
        IConfigurationSection[] children = [.. entry.GetChildren()];
        if (entry.Value is not null || children is [{ Key: "0" }, ..])
        {
            string key = OptionNames.KeyOf(name);
            _entries[key] = (OptionNames.ValueOf(name, key, entry), entry, isShared);
            return;
        }

        // The names of nested sections are joined, so that Sasl:UserName is read like SaslUsername.
        Array.ForEach(children, child => Add(child, name + child.Key, isShared));
    }

    private IConfigurationSection? Take(string key) => _entries.Remove(key, out var entry) ? entry.Source : null;

    private int? TakeNumber(string key, int min) =>
        Take(key) is { } entry ? (int)SectionValues.Number(entry, min) : null;

    private T Read<T>(Func<IEnumerable<KeyValuePair<string, string>>, ILoggerFactory?, T> fromProperties)
        where T : ClientOptions
    {
        int? maxResponseBytes = TakeNumber(OptionNames.MaxResponseBytes, min: 1);
        bool isToken = Take(OptionNames.IsDelegationToken) is { } token && SectionValues.Bool(token);
        using UnknownKeys unknown = new(loggers.CreateLogger<T>());
        T options;
        try
        {
            options = fromProperties(_entries.Select(it => KeyValuePair.Create(it.Key, it.Value.Value)), unknown);
        }
        catch (KafkaConfigException error)
        {
            string path = _entries.GetValueOrDefault(error.Key ?? "").Source?.Path ?? _path;
            throw new KafkaConfigException($"{path}: {error.Message}", error);
        }

        foreach (string key in unknown.Keys.Where(key => !(_entries[key].IsShared && OptionNames.IsOption(key))))
        {
            IConfigurationSection entry = _entries[key].Source!;
            string reason = ConfluentNames.Advice(key) ?? throw SectionValues.Error(
                entry,
                $"{typeof(T).Name} has no such option that a configuration can set. Check its spelling and section");
            LogIgnored(loggers.CreateLogger<T>(), entry.Path, reason);
        }

        return options with
        {
            Loggers = loggers,
            MaxResponseBytes = maxResponseBytes ?? options.MaxResponseBytes,
            Sasl = isToken && options.Sasl is { } sasl ? sasl with { IsDelegationToken = true } : options.Sasl,
        };
    }
}
