using System.Globalization;
using System.Xml;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Consumer.Assignors;

namespace KRaftSharp.Client.Consumer;

/// <summary>Reads a consumer's options from Kafka's properties.</summary>
internal static class ConsumerProperties
{
    private const string ByDuration = "by_duration:";

    // Keys of one group protocol, which Kafka rejects with the other.
    private static readonly string[] ClassicOnly =
        ["partition.assignment.strategy", "heartbeat.interval.ms", "session.timeout.ms", "share.acknowledgement.mode"];

    private static readonly string[] NotClassic = ["group.remote.assignor", "share.acknowledgement.mode"];

    public static ConsumerOptions Read(PropertyReader reader, ConsumerOptions defaults)
    {
        (OffsetReset reset, TimeSpan? back) = ReadReset(reader, defaults);
        string? groupId = reader.Text("group.id") ?? defaults.GroupId;
        ConsumerOptions options = ClientProperties.Read(reader, defaults) with
        {
            ConfiguredApiTimeout = reader.Has("default.api.timeout.ms")
                ? reader.IntMs("default.api.timeout.ms", defaults.ApiTimeout)
                : defaults.ConfiguredApiTimeout,
            GroupId = groupId,
            GroupInstanceId = reader.NonEmpty("group.instance.id") ?? defaults.GroupInstanceId,
            GroupProtocol = reader.OneOfAnyCase("group.protocol", "CLASSIC", "CONSUMER", "CLASSIC") == "CONSUMER"
                ? GroupProtocol.Consumer
                : GroupProtocol.Classic,
            GroupRemoteAssignor = reader.Text("group.remote.assignor") ?? defaults.GroupRemoteAssignor,
            ConfiguredAssignors = ReadAssignors(reader, defaults),
            SessionTimeout = reader.IntMs("session.timeout.ms", defaults.SessionTimeout, int.MinValue),
            HeartbeatInterval = reader.IntMs("heartbeat.interval.ms", defaults.HeartbeatInterval, int.MinValue),
            MaxPollInterval = reader.IntMs("max.poll.interval.ms", defaults.MaxPollInterval, min: 1),
            EnableAutoCommit = reader.Bool("enable.auto.commit", defaults.EnableAutoCommit && groupId is not null),
            AutoCommitInterval = reader.IntMs("auto.commit.interval.ms", defaults.AutoCommitInterval),
            ExpectsOffsetStore = bool.TryParse(reader.Peek("enable.auto.offset.store"), out bool stores) && !stores,
            OffsetReset = reset,
            OffsetResetDuration = back,
            IsolationLevel = reader.OneOf(
                "isolation.level", "read_committed", "read_committed", "read_uncommitted") == "read_committed"
                ? IsolationLevel.ReadCommitted
                : IsolationLevel.ReadUncommitted,
            FetchMinBytes = reader.Int("fetch.min.bytes", defaults.FetchMinBytes, min: 0),
            FetchMaxWait = reader.IntMs("fetch.max.wait.ms", defaults.FetchMaxWait),
            FetchMaxBytes = reader.Int("fetch.max.bytes", defaults.FetchMaxBytes, min: 0),
            FixedPartitionFetchBytes = reader.Has("max.partition.fetch.bytes")
                ? reader.Int("max.partition.fetch.bytes", defaults.MaxPartitionFetchBytes, min: 0)
                : defaults.FixedPartitionFetchBytes,
            MaxPollRecords = reader.Int("max.poll.records", defaults.MaxPollRecords, min: 1),
            CheckCrcs = reader.Bool("check.crcs", defaults.CheckCrcs),
            Rack = reader.Text("client.rack") ?? defaults.Rack,
        };
        RejectKeys(
            reader, options.GroupProtocol == GroupProtocol.Consumer ? ClassicOnly : NotClassic,
            $"cannot be set when group.protocol={options.GroupProtocol.ToString().ToUpperInvariant()}");
        if (groupId is null && options.EnableAutoCommit)
        {
            throw new KafkaConfigException(
                "enable.auto.commit=true needs a group.id, because offsets are committed for a group.");
        }

        ClientProperties.Finish(reader, IgnoredClientKeys.Consumer, options);
        return options;
    }

    public static void RejectKeys(PropertyReader reader, IEnumerable<string> keys, string reason)
    {
        string[] set = [.. keys.Where(reader.Has)];
        if (set.Length > 0)
        {
            throw new KafkaConfigException($"{string.Join(", ", set)} {reason}");
        }
    }

    private static (OffsetReset Reset, TimeSpan? Back) ReadReset(PropertyReader reader, ConsumerOptions defaults)
    {
        string? text = reader.Text("auto.offset.reset");
        switch (text?.ToLowerInvariant())
        {
            case null:
                return (defaults.OffsetReset, defaults.OffsetResetDuration);
            case "latest" or "largest" or "end": // Kafka's value, then librdkafka's
                return (OffsetReset.Latest, null);
            case "earliest" or "smallest" or "beginning":
                return (OffsetReset.Earliest, null);
            case "none" or "error":
                return (OffsetReset.None, null);
            case var other when other.StartsWith(ByDuration, StringComparison.Ordinal)
                && TryReadDuration(text[ByDuration.Length..], out TimeSpan back):
                return (OffsetReset.ByDuration, back);
            default:
                throw new KafkaConfigException(
                    "auto.offset.reset", text,
                    "Use earliest, latest, none, or by_duration: with an ISO 8601 duration, such as by_duration:PT1H");
        }
    }

    /// <summary>Parses a non-negative ISO 8601 duration. Like Java, it rejects years and months.</summary>
    private static bool TryReadDuration(string text, out TimeSpan duration)
    {
        duration = default;
        string days = text.Split('T')[0];
        if (days.Contains('Y', StringComparison.OrdinalIgnoreCase)
            || days.Contains('M', StringComparison.OrdinalIgnoreCase))
        {
            return false;
        }

        try
        {
            duration = XmlConvert.ToTimeSpan(text.ToUpper(CultureInfo.InvariantCulture));
            return duration >= TimeSpan.Zero;
        }
        catch (Exception error) when (error is FormatException or OverflowException)
        {
            return false;
        }
    }

    private static IReadOnlyList<IPartitionAssignor>? ReadAssignors(PropertyReader reader, ConsumerOptions defaults)
    {
        if (!reader.Has("partition.assignment.strategy"))
        {
            return defaults.ConfiguredAssignors;
        }

        IPartitionAssignor[] assignors = [.. reader.List("partition.assignment.strategy").Select(AssignorNames.Find)];
        return assignors.Length > 0
            ? assignors
            : throw new KafkaConfigException(
                "Configuration 'partition.assignment.strategy' must not be empty. Valid values include: "
                + "any non-empty value");
    }
}
