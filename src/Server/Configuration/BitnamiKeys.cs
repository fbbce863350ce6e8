using KRaftSharp.Broker.Config;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Server.Configuration;

/// <summary>Turns the KAFKA_CFG_ variables of the bitnami/kafka image into Kafka's keys.</summary>
internal static class BitnamiKeys
{
    public const string Prefix = "cfg.";

    // The keys that show that a config was written for Bitnami's image. Any other KAFKA_CFG_ variable is often only a
    // leftover in a file for another image. packaging/image/bitnami has the same list.
    private static readonly string[] Describing =
        ["process.roles", "listeners", "advertised.listeners", GivenKeys.Voters, GivenKeys.BootstrapServers];

    private static readonly (string Old, string Key)[] OldNames =
    [
        ("logs.dirs", "log.dirs"), ("segment.bytes", "log.segment.bytes"), ("max.message.bytes", "message.max.bytes"),
    ];

    /// <summary>True if the keys describe a node for that image, so that its defaults are expected.</summary>
    public static bool DescribeNode(IReadOnlyDictionary<string, string> source) =>
        Describing.Any(key => source.ContainsKey(Prefix + key));

    /// <summary>Returns the keys of one source without the prefix.</summary>
    /// <exception cref="NodeConfigException">A key has different values with and without the prefix.</exception>
    public static Dictionary<string, string> WithoutPrefix(IReadOnlyDictionary<string, string> source)
    {
        Dictionary<string, string> keys = new(StringComparer.Ordinal);
        foreach ((string name, string value) in source)
        {
            string key = name.StartsWith(Prefix, StringComparison.Ordinal) ? name[Prefix.Length..] : name;
            if (!keys.TryAdd(key, value) && keys[key].Trim() != value.Trim())
            {
                throw new NodeConfigException($"{BitnamiVariables.NameOf(Prefix + key)} differs from "
                    + $"{BitnamiVariables.NameOf(key)}, or from {key} in the mounted file. Remove one of them.");
            }
        }

        return keys;
    }

    /// <summary>Replaces the image's older names, and restores the _ and - in names of listeners and mechanisms.
    /// </summary>
    public static void Respell(GivenKeys given)
    {
        Dictionary<string, string> properties = given.Properties;
        foreach ((string old, string key) in OldNames)
        {
            Rename(old, key);
        }

        foreach (string listener in given.Used)
        {
            string dotted = GivenKeys.PrefixOf(BitnamiVariables.Dotted(listener));
            foreach (string key in properties.Keys.Where(one => one.StartsWith(dotted, StringComparison.Ordinal))
                .ToList())
            {
                string rest = key[dotted.Length..].Replace("scram.sha.", "scram-sha-", StringComparison.Ordinal);

                // With the listeners A and A_SSL, a key that begins with listener.name.a.ssl. could belong to either.
                // So rename it only if the rest after the listener's name is a known setting.
                if (BrokerConfigs.All.TryGet(SecurityConfigRules.WithoutMechanism(rest), out _))
                {
                    Rename(key, GivenKeys.PrefixOf(listener) + rest);
                }
            }
        }

        void Rename(string from, string to)
        {
            if (properties.Remove(from, out string? value))
            {
                properties[to] = value;
            }
        }
    }
}
