using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Operations.Effects;

/// <summary>Finds the settings of a node that an unknown name was meant to be. A node accepts unknown names, because
/// files for Kafka have those of plugins and of older releases. But if it ignored <c>log.retention.hour=-1</c> too, it
/// would delete the records that this line is meant to keep.</summary>
internal static class NearSettings
{
    private const int MaxEdits = 2;

    // In a shorter name, such as node.id, two edits can give a different word.
    private const int MinLettersForMaxEdits = 7;

    // Names that Kafka or a vendor has used, and that are near a setting by chance.
    private static readonly string[] Foreign =
    [
        "brokerid", "fetch.min.bytes", "internal.metadata.max.fetch.size.in.bytes", "kafka.logs.dir",
        "log.flush.interval", "log.retention.size", "num.threads", // Kafka
        "auto.create.topics.enabled", // Confluent's examples
        "log.retention.check.intervals.ms", // Bitnami
    ];

    // Without one of these settings, a node deletes records or lets clients in. So a name with a missing word or a
    // wrong last word counts too, such as a topic's retention.ms, or log.retention.days.
    private static readonly string[] Protective =
    [
        "log.retention.ms", "log.retention.minutes", "log.retention.hours", "log.cleanup.policy", "min.insync.replicas",
        "authorizer.class.name", "ssl.client.auth",
    ];

    private static readonly Dictionary<string, string> LettersBySetting = BrokerConfigs.Dynamic.All
        .Concat(BrokerConfigs.All.All).Concat(OwnConfigs.All.All).Select(key => key.Name).Distinct()
        .ToDictionary(name => name, LettersOf);

    /// <summary>Returns the nearest settings, with the name's prefix for a listener. Returns none for the name of a
    /// setting, and for a name that is far from all settings.</summary>
    public static string[] Of(string name)
    {
        if (name.Split('.', 4) is not ["listener", "name", _, var rest])
        {
            return OfBare(name);
        }

        // The word after the listener's name can be a SASL mechanism.
        string[] readings = [rest, rest[(rest.IndexOf('.', StringComparison.Ordinal) + 1)..]];
        return readings.Any(LettersBySetting.ContainsKey)
            ? []
            : [.. readings.SelectMany(bare => OfBare(bare).Select(setting => name[..^bare.Length] + setting))];
    }

    /// <summary>True if a name differs from a setting only in case, in separators and in a letter or two.</summary>
    public static bool IsNear(string name, string setting) => Edits(LettersOf(name), LettersOf(setting)) is not null;

    /// <summary>True if records can be lost, or clients let in, when a setting lacks the value that the user has meant.
    /// </summary>
    /// <param name="setting">It can have a listener's prefix.</param>
    public static bool Protects(string setting) => Protective.Concat(["log.dirs", "log.retention.bytes"])
        .Any(one => $".{setting}".EndsWith($".{one}", StringComparison.Ordinal));

    private static string[] OfBare(string name)
    {
        if (LettersBySetting.ContainsKey(name) || Foreign.Contains(name))
        {
            return [];
        }

        string letters = LettersOf(name);
        IGrouping<int?, string>? nearest = LettersBySetting.GroupBy(one => Edits(letters, one.Value), one => one.Key)
            .Where(group => group.Key is not null).MinBy(group => group.Key);
        return [.. nearest ?? Protective.Where(setting => DiffersInOneWord(name.Split('.'), setting.Split('.')))];
    }

    // Kubernetes adds the variable KAFKA_SSL_CLIENT_PORT for a Service with the name kafka-ssl-client.
    private static bool DiffersInOneWord(string[] name, string[] setting) => name.Length == setting.Length
        ? name[^1] != "port" && name.AsSpan(..^1).SequenceEqual(setting.AsSpan(..^1))
        : setting.Any(word => setting.Where(other => other != word).SequenceEqual(name));

    /// <summary>Returns null if there are too many for a typing error.</summary>
    private static int? Edits(string letters, string ofSetting)
    {
        int max = ofSetting.Length < MinLettersForMaxEdits ? 1 : MaxEdits;
        return Math.Abs(letters.Length - ofSetting.Length) <= max
            && SimilarNames.Distance(letters, ofSetting) is var edits && edits <= max
                ? edits
                : null;
    }

    // A file can have the name of a variable, such as KAFKA_LOG_DIRS, in place of the setting's.
    private static string LettersOf(string name)
    {
        const string Prefix = "kafka";
        string letters = string.Concat(name.Where(char.IsAsciiLetterOrDigit)).ToLowerInvariant();
        return letters.StartsWith(Prefix, StringComparison.Ordinal) ? letters[Prefix.Length..] : letters;
    }
}
