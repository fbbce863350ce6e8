using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;

namespace KRaftSharp.Client.Hosting.Sections;

/// <summary>Translates the names and values of our options, and those of Confluent.Kafka, to Kafka's properties.
/// </summary>
internal static partial class OptionNames
{
    public const string Servers = "bootstrap.servers";
    public const string Group = "group.id";
    public const string Reset = "auto.offset.reset";

    // Options without a key of Kafka keep their name.
    public const string MaxResponseBytes = nameof(MaxResponseBytes);
    public const string PrefetchMaxBytes = nameof(PrefetchMaxBytes);
    public const string CompressionLevel = nameof(CompressionLevel);
    public const string OffsetResetDuration = nameof(OffsetResetDuration);
    public const string IsDelegationToken = "Sasl" + nameof(IsDelegationToken);

    private const string Milliseconds = ".ms";

    // The option's name is the key without dots, and without .ms for a duration.
    private static readonly string[] Regular =
    [
        Servers, Group, MaxResponseBytes, PrefetchMaxBytes, CompressionLevel, OffsetResetDuration, IsDelegationToken,
        "acks", "auto.commit.interval.ms", "batch.size", "buffer.memory", "check.crcs", "client.id",
        "connections.max.idle.ms", "delivery.timeout.ms", "enable.auto.commit", "enable.idempotence", "fetch.max.bytes",
        "fetch.max.wait.ms", "fetch.min.bytes", "group.instance.id", "group.protocol", "group.remote.assignor",
        "heartbeat.interval.ms", "isolation.level", "linger.ms", "max.block.ms", "max.partition.fetch.bytes",
        "max.poll.interval.ms", "max.poll.records", "max.request.size", "metadata.max.age.ms", "receive.buffer.bytes",
        "reconnect.backoff.max.ms", "reconnect.backoff.ms", "request.timeout.ms", "retries", "retry.backoff.max.ms",
        "retry.backoff.ms", "sasl.kerberos.service.name", "sasl.mechanism", "sasl.password", "sasl.username",
        "security.protocol", "send.buffer.bytes", "session.timeout.ms", "ssl.ca.location", "transaction.timeout.ms",
        "transactional.id",
    ];

    private static readonly (string Name, string Key)[] Irregular =
    [
        ("AcknowledgementMode", "share.acknowledgement.mode"), ("AcquireMode", "share.acquire.mode"),
        ("ApiTimeout", "default.api.timeout.ms"), ("Assignors", "partition.assignment.strategy"),
        ("BootstrapTimeout", "bootstrap.resolve.timeout.ms"), ("Compression", "compression.type"),
        ("ConnectTimeout", "socket.connection.setup.timeout.ms"),
        ("ConnectTimeoutMax", "socket.connection.setup.timeout.max.ms"), ("IgnoreKeys", "partitioner.ignore.keys"),
        ("MaxInFlight", "max.in.flight.requests.per.connection"), ("OffsetReset", Reset), ("Rack", "client.rack"),
        ("TlsProtocols", "ssl.enabled.protocols"), ("TlsVerifyHostName", "ssl.endpoint.identification.algorithm"),
    ];

    private static readonly string[] EnumKeys =
    [
        "acks", "compression.type", "isolation.level", "sasl.mechanism", "security.protocol",
        "share.acknowledgement.mode", "share.acquire.mode", "sasl.oauthbearer.grant.type",
    ];

    private static readonly string[] Spellings =
    [
        "SASL_SSL", "SASL_PLAINTEXT", "SCRAM-SHA-256", "SCRAM-SHA-512", "read_committed", "read_uncommitted",
        "batch_optimized", "record_limit",
    ];

    private static readonly Dictionary<string, string> KeyByName = Regular
        .Select(key => (Name: key.Replace(Milliseconds, "", StringComparison.Ordinal), Key: key)).Concat(Irregular)
        .Concat(ConfluentNames.Keys).SelectMany(option => new[] { option, (Name: option.Key, option.Key) })
        .DistinctBy(option => Letters(option.Name)).ToDictionary(option => Letters(option.Name), option => option.Key);

    /// <summary>Returns true for the key of an option that at least one kind of client has.</summary>
    public static bool IsOption(string key) => KeyByName.ContainsKey(Letters(key));

    /// <summary>Returns Kafka's key for a name in any letter case. Other names are split into their words.</summary>
    public static string KeyOf(string name) => KeyByName.GetValueOrDefault(Letters(name))
        ?? (name.Contains('.') ? name : WordBreak().Replace(name, ".").ToLowerInvariant());

    /// <summary>Returns a value in the unit and the spelling of Kafka's key.</summary>
    public static string ValueOf(string name, string key, IConfigurationSection entry)
    {
        string value = entry.Value ?? string.Join(',', SectionValues.List(entry));
        if (key.EndsWith(Milliseconds, StringComparison.Ordinal)
            && !name.EndsWith("ms", StringComparison.OrdinalIgnoreCase))
        {
            double milliseconds = SectionValues.Duration(entry, value).TotalMilliseconds;
            return Math.Ceiling(milliseconds).ToString("F0", CultureInfo.InvariantCulture);
        }

        value = ConfluentNames.MemberOf(Letters(name), value);
        return (key, Letters(value)) switch
        {
            _ when ConfluentNames.Refusal(key, value) is { } reason => throw SectionValues.Error(entry, reason),
            ("linger.ms", _) when decimal.TryParse(
                value, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out decimal fraction) =>
                Math.Ceiling(fraction).ToString(CultureInfo.InvariantCulture),
            ("acks", "none") => "0",
            ("acks", "leader") => "1",
            ("ssl.endpoint.identification.algorithm", "true") => "https",
            ("ssl.endpoint.identification.algorithm", "false") => "",
            ("ssl.enabled.protocols", _) => value.Replace("Tls1", "TLSv1.", StringComparison.OrdinalIgnoreCase),
            (_, var letters) when EnumKeys.Contains(key) =>
                Array.Find(Spellings, spelling => Letters(spelling) == letters) ?? value.ToLowerInvariant(),
            _ => value,
        };
    }

    /// <summary>Returns the letters and digits of a name, in lower case.</summary>
    public static string Letters(string name) => string.Concat(name.Where(char.IsLetterOrDigit)).ToLowerInvariant();

    [GeneratedRegex("_|(?<=[a-z0-9])(?=[A-Z])")]
    private static partial Regex WordBreak();
}
